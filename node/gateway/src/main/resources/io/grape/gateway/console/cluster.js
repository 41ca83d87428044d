// The cluster page: health, free disk and memory, traffic, nodes and Raft groups.
import { fetchText, get } from './api.js';
import { bytes, count, groupName, nodeName, time } from './format.js';
import { gauge } from './metrics.js';
import { trafficCharts } from './traffic.js';
import { badge, card, h, heading, live, loading, muted, patch, stats, table } from './ui.js';

const HEALTH_NAMES = { green: 'Healthy', yellow: 'Degraded', red: 'Unavailable' };

const healthBadge = (health) => badge(health, HEALTH_NAMES[health]);

function summary(cluster) {
  return stats({
    Health: h(`span.health.${cluster.health}`, { role: 'status' }, HEALTH_NAMES[cluster.health]),
    'Nodes up': `${cluster.members.filter((node) => node.reachable).length} of ${cluster.members.length}`,
    'Metadata leader': nodeName(cluster.leader_node_id),
    Points: count(cluster.points),
    Shards: count(cluster.shards),
    'Last backup': cluster.last_backup ? time(cluster.last_backup) : 'None',
  });
}

function reasonList({ health, reasons }) {
  return reasons.length > 0
    && h(`ul.notice.${health}`, { ariaLabel: 'Health reasons' }, reasons.map((reason) => h('li', {}, reason)));
}

function adviceList({ advice = [] }) {
  return advice.length > 0 && h('ul.notice.yellow', { ariaLabel: 'Advice' }, advice.map((text) => h('li', {}, text)));
}

function capacity(nodeId, metrics) {
  const size = (series) => {
    const value = gauge(metrics, series);
    return value >= 0 ? bytes(value) : '–';
  };
  const usage = (used, limit) => [size(used), muted(` of ${size(limit)}`)];
  return stats({
    [`Free disk on node ${nodeId}`]: size('grape_disk_free_bytes'),
    [`Free memory on node ${nodeId}`]: size('grape_memory_available_bytes'),
    [`Heap used on node ${nodeId}`]: usage('jvm_memory_used_bytes{area="heap"}', 'jvm_memory_max_bytes{area="heap"}'),
    [`Data on node ${nodeId}`]: size('grape_store_bytes'),
  });
}

function welcome({ health, points }) {
  return health === 'green' && points === 0 && h('p.notice.plain', {},
    'There are no points yet. ', h('a', { href: '#/collections' }, 'Load the sample or create a collection.'));
}

function nodeTable(members) {
  return table(members,
    ['Node', (node) => h('strong', {}, nodeName(node.node_id))],
    ['Status', (node) => (node.reachable ? badge('green', 'Up') : badge('red', 'Unreachable'))],
    ['Address', (node) => h('code', {}, node.endpoint)],
    ['Leader of', (node) => node.leads.map(groupName).join(', ') || '–'],
    ['Version', (node) => node.version || '–'],
    ['Lag (entries)', (node) => (node.reachable ? count(node.lag_entries) : '–'), 'number']);
}

function replicaBadge({ node_id: id, reachable, lag_entries: lag }) {
  return reachable ? badge('plain', `${nodeName(id)}: ${count(lag)}`) : badge('red', `${nodeName(id)}: unknown`);
}

function groupTable(groups) {
  return table(groups,
    ['Group', (group) => h('strong', {}, groupName(group.group_id))],
    ['Health', (group) => healthBadge(group.health)],
    ['Leader', (group) => nodeName(group.leader_node_id)],
    ['Replica lag (entries)', (group) => group.replicas.map(replicaBadge)],
    ['Term', (group) => count(group.term), 'number'],
    ['Commit index', (group) => count(group.commit_index), 'number'],
    ['Shards', (group) => count(group.shards), 'number'],
    ['Points', (group) => count(group.points), 'number']);
}

export function clusterPage(signal) {
  const [overview, resources, nodes, groups] = [h('div'), h('div'), loading(), loading()];
  const source = muted('');
  const traffic = trafficCharts(signal);

  async function refresh() {
    const cluster = await get('/grape/v1/cluster', signal);
    patch(source, `Connected to node ${cluster.node_id}`);
    patch(overview, summary(cluster), reasonList(cluster), adviceList(cluster), welcome(cluster));
    patch(nodes, nodeTable(cluster.members));
    patch(groups, groupTable(cluster.groups), h('p', {}, muted(cluster.atomicity)));
    const metrics = await fetchText('GET', '/metrics', undefined, signal);
    patch(resources, capacity(cluster.node_id, metrics));
    traffic.update(metrics);
  }

  const content = h('div', {}, overview, resources, traffic.element, card('Nodes', nodes), card('Raft groups', groups));
  return [heading('Cluster', source), live(signal, refresh, content)];
}
