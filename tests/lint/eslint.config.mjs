import css from '@eslint/css';
import js from '@eslint/js';
import globals from 'globals';
import { OLDEST, browsers } from './browsers.mjs';

const SCRIPTS = ['**/*.{js,mjs}'];
const PAGES = ['node/web/**', 'build/lint/sample.*'];

export default [
    { ...js.configs.recommended, files: SCRIPTS },
    {
        files: SCRIPTS,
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
        files: ['node/web/**/*.js', 'tests/e2e/dashboard/*', 'tests/e2e/slow/firefox.mjs',
                'tests/e2e/lib/{browser,calm_phone}.mjs'],
        languageOptions: { globals: globals.browser },
    },
    { files: ['**/*.css'], plugins: { css }, language: 'css/css' },
    { files: PAGES, plugins: { browsers }, rules: { 'browsers/supported': ['error', OLDEST] } },
    // The last edition whose syntax these browsers have in full.
    { files: PAGES, ignores: ['**/*.css'], languageOptions: { ecmaVersion: 2023 } },
    // This script tells older browsers that they are too old.
    {
        files: ['node/web/theme.js'],
        languageOptions: { ecmaVersion: 5, sourceType: 'script' },
        rules: { 'no-unused-vars': ['error', { caughtErrors: 'none' }] },
    },
];
