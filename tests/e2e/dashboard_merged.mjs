// The dashboard of a pool with two coins, in a real browser.
import { judgeMerged } from './dashboard/merged.mjs';
import { withBrowser } from './lib/browser.mjs';
import { script } from './lib/checks.mjs';
import { USUAL_DAY_S, setClock } from './lib/clock.mjs';

setClock(USUAL_DAY_S); // tax files begin with the year
await script('dashboard_merged', () => withBrowser(judgeMerged));
