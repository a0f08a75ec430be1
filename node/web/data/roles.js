/**
 * The roles of accounts. Each role includes the rights of those before it.
 * @type {Api['Role'][]}
 */
const ROLES = ['public', 'viewer', 'operator', 'admin'];

/**
 * @param {Api['Role']} role - Of an account.
 * @returns {string[]} The roles that the account can grant.
 */
export function rolesUpTo(role) {
    return ROLES.slice(1, ROLES.indexOf(role) + 1);
}

/** @param {Api['Role']} role @param {Api['Role']} wanted */
export function hasRole(role, wanted) {
    return ROLES.indexOf(role) >= ROLES.indexOf(wanted);
}
