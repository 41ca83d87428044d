// Disables the buttons that the API key may not use. The node enforces the roles.
import { get } from './api.js';

const ROLES = ['read', 'backup', 'write', 'admin'];

let current = 'read';
let isToken = false;

export const hasRole = (role) => ROLES.indexOf(current) >= ROLES.indexOf(role);

/** Returns the role that creates and deletes snapshots. As in Qdrant, a token needs less than a key. */
const resolve = (role) => (role === 'snapshots' ? (isToken ? 'write' : 'admin') : role);

/** Returns the button, which from now on is enabled only while the key has the role. */
export function requires(role, button) {
  button.dataset.role = role;
  button.disabled = !hasRole(resolve(role));
  button.title = button.disabled ? `Requires a key with the ${resolve(role)} role` : '';
  return button;
}

/** Returns what the node says about the caller. */
export async function refreshRole(signal) {
  const caller = await get('/grape/v1/caller', signal);
  ({ role: current, token: isToken } = caller);
  document.querySelectorAll('[data-role]').forEach((button) => requires(button.dataset.role, button));
  return caller;
}
