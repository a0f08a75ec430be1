// An ESLint rule that refuses features which one of the browsers of docs/reference/platforms.md
// lacks, by MDN's compatibility data. It knows names, not types: a member of an object passes if
// any interface has a supported member of that name.
import { readFileSync } from 'node:fs';
import support from '@mdn/browser-compat-data' with { type: 'json' };

const { api, css, javascript } = support;
const PLATFORMS =
    readFileSync(new URL('../../docs/reference/platforms.md', import.meta.url), 'utf8');
const [, safari, firefox, chrome] =
    /at least Safari ([\d.]+)[^]*?Firefox\s(\d+)[^]*?Chrome\s(\d+)/.exec(PLATFORMS);
export const OLDEST = { safari, safari_ios: safari, firefox, chrome };

// The pages lose only a detail without these.
const OPTIONAL = ['cursor', 'forced-color-adjust', 'resize'];

const isAtLeast = (version, other) => version.localeCompare(other, 'en', { numeric: true }) >= 0;

/** @returns {string | undefined} The first browser that lacks a feature of MDN's data. */
function browserWithout(feature) {
    if (feature?.__compat === undefined)
        return undefined;
    return Object.entries(OLDEST).find(([browser, version]) =>
        ![feature.__compat.support[browser]].flat().some((one) =>
            one.version_added && isAtLeast(version, one.version_added.replace('≤', '')) &&
            !(one.version_removed && isAtLeast(version, one.version_removed)) &&
            !one.prefix && !one.alternative_name && !one.flags))?.join(' ');
}

/** @returns {object[]} The features of this name, at any depth. */
function featuresIn(tree, name) {
    return Object.entries(tree).filter(([key]) => key !== '__compat').flatMap(([key, feature]) =>
        (key === name ? [feature] : featuresIn(feature, name)));
}

const GLOBALS = { ...api, ...api.Window, ...javascript.builtins };
const INTERFACES = [...Object.values(api), ...Object.values(javascript.builtins)];

function membersOf({ object, property: { name } }) {
    const owner = GLOBALS[object.name];
    if (/^[A-Z]/.test(object.name ?? '') && owner !== undefined)
        return [owner[`${name}_static`] ?? owner[name]];
    // A single word is more likely a field of one of the node's documents.
    return /[a-z][A-Z]/.test(name) ? INTERFACES.flatMap((one) => one[name] ?? []) : [];
}

function create({ sourceCode, report }) {
    const refuse = (node, what, browser) => report({ node, message: `${browser} lacks ${what}` });
    const check = (node, what, features) => {
        if (features.length > 0 && features.every(browserWithout))
            refuse(node, what, browserWithout(features[0]));
    };
    return {
        'MemberExpression[computed=false]': (node) =>
            check(node, node.property.name, membersOf(node)),
        'Program': (node) => sourceCode.getScope(node).variables.forEach(({ name, references }) =>
            references.forEach(({ identifier }) => check(identifier, name, [GLOBALS[name]]))),
        'Atrule': (node) => check(node, `@${node.name}`, [css['at-rules'][node.name]]),
        'Feature': (node) => check(node, node.name, [css['at-rules'].media[node.name]]),
        ':matches(PseudoClassSelector, PseudoElementSelector)[name!=/^-/]': (node) =>
            check(node, `:${node.name}`, [css.selectors[node.name]]),
        'Dimension': (node) => check(node, node.unit, [css.types.length[node.unit]]),
        // The parser leaves the value of a custom property as text.
        'Declaration': (node) => {
            if (OPTIONAL.includes(node.property))
                return;
            const property = css.properties[node.property];
            check(node, node.property, [property]);
            const value = sourceCode.getText(node.value);
            for (const [word, name, call] of value.matchAll(/([\w-]+)(\()?/g))
                check(node, word, call ? featuresIn(css.types, name) : [property?.[name]]);
        },
        'Declaration[property="content"] Operator[value="/"]': (node) => {
            const [block, declaration] = sourceCode.getAncestors(node).slice(-3);
            if (block.children.find(({ property }) => property === 'content') === declaration)
                check(node, 'alternative text: put a plain "content" first',
                      [css.properties.content.alt_text]);
        },
        // MDN has this only as a note on nesting.
        'Rule Rule > SelectorList > Selector > TypeSelector:first-child': (node) =>
            refuse(node, 'nested rules that begin with a type: put "&" first', `safari ${safari}`),
    };
}

// With the versions as an option, ESLint drops its cache when they change.
export const browsers = { rules: { supported: { meta: { schema: false }, create } } };
