// Disables the buttons that the API key may not use. The node enforces the roles.
import { get } from './api.js';

const ROLES = ['read', 'backup', 'write', 'admin'];

let current = 'read';

export const hasRole = (role) => ROLES.indexOf(current) >= ROLES.indexOf(role);

/** Returns the button, which from now on is enabled only while the key has the role. */
export function requires(role, button) {
  button.dataset.role = role;
  button.disabled = !hasRole(role);
  button.title = button.disabled ? `Requires a key with the ${role} role` : '';
  return button;
}

export async function refreshRole(signal) {
  current = (await get('/grape/v1/caller', signal)).role;
  document.querySelectorAll('[data-role]').forEach((button) => requires(button.dataset.role, button));
}
