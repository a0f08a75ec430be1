// The payout addresses with which firmware leaves the factory. They belong to its developers.

const ADDRESSES = {
    Bitaxe: 'bc1qnp980s5fpp8l94p5cvttmtdqy8rvrq74qly2yrfmzkdsntqzlc5qkc4rkq',
    NerdQAxe: 'bc1q7n70rumyv6lvu8avpml0c3uggvssfu52egum3q',
};

/** @param {string} [user] - A user name or an address. @returns {string} '' for any other one. */
export function factoryWarning(user = '') {
    const found = Object.entries(ADDRESSES).find(([, address]) => user.toLowerCase().includes(address));
    return found === undefined ? '' :
        `This is the factory address of a ${found[0]}: it pays a stranger. Use your own.`;
}
