// Creates a collection, writes three points and runs a filtered search with Qdrant's client.
// Start a node with ./grape serve, and install the client with: npm ci --prefix integrations
import { QdrantClient } from '@qdrant/js-client-rest';

const client = new QdrantClient({ url: process.env.GRAPE_URL ?? 'http://localhost:6333' });
const films = 'javascript-films';

await client.createCollection(films, { vectors: { size: 3, distance: 'Cosine' } });
await client.upsert(films, {
  points: [
    { id: 1, vector: [0.9, 0.1, 0.0], payload: { title: 'Alien', year: 1979 } },
    { id: 2, vector: [0.8, 0.0, 0.3], payload: { title: 'Blade Runner', year: 1982 } },
    { id: 3, vector: [0.0, 0.9, 0.2], payload: { title: 'Amelie', year: 2001 } },
  ],
});

const { points } = await client.query(films, {
  query: [1.0, 0.0, 0.1],
  filter: { must: [{ key: 'year', range: { lt: 2000 } }] },
  with_payload: true,
});
for (const { score, payload } of points) {
  console.log(score.toFixed(3), payload.title);
}

await client.deleteCollection(films);
