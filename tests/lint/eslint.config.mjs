import js from '@eslint/js';
import globals from 'globals';

export default [
    js.configs.recommended,
    {
        languageOptions: { globals: globals.node },
        rules: {
            'array-callback-return': 'error',
            eqeqeq: 'error',
            'no-shadow': 'error',
            'no-unmodified-loop-condition': 'error',
            'no-unreachable-loop': 'error',
            'no-unused-vars': ['error', { ignoreRestSiblings: true }],
            'no-useless-assignment': 'error',
            'prefer-const': 'error',
        },
    },
    // Tests of pages have functions that run in the browser.
    {
        files: ['node/web/**', 'tests/e2e/dashboard/*', 'tests/e2e/lib/{browser,calm_phone}.mjs'],
        languageOptions: { globals: globals.browser },
    },
];
