// The ranking of the manual's search, on the built manual and without a browser: how many questions
// of manual_questions.txt it answers, and unusual input. dashboard/manual.mjs checks the field.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { allSections, loadPages } from '../../node/web/manual/pages.js';
import { findSections, makeIndex } from '../../node/web/manual/ranking.js';
import { check, checkEqual, say, script } from './lib/checks.mjs';
import { BIN, TOP } from './lib/processes.mjs';

const FIRST = 3; // results, among which the answer must be

const read = (path) => readFileSync(join(TOP, path), 'utf8');
const placeOf = ({ href }) => href.replace('#/manual/', '').replace('?at=', '#');

function judgeSet(find, places, set) {
    const [title, ...lines] = set.trim().split('\n');
    const rows = lines.map((line) => line.split(' | '))
        .map(([question, answers]) => ({ question, answers: answers.split(' ') }));
    const unknown = rows.flatMap(({ answers }) => answers)
        .filter((answer) => !places.some((place) => place.startsWith(answer)));
    checkEqual(`${title}: the manual has the named sections`, unknown.join(' '), '');
    let answered = 0;
    for (const { question, answers } of rows) {
        const first = find(question).slice(0, FIRST).map(placeOf);
        if (first.some((place) => answers.some((answer) => place.startsWith(answer))))
            answered++;
        else
            say(`missed "${question}": ${first.join(' ')}`);
    }
    check(`${title}: ${answered} of ${rows.length} questions are answered`,
          answered >= Number(title.match(/\d+$/)[0]));
}

function judgeInput(find) {
    const order = (question) => find(question).map(placeOf).join(' ');
    for (const [typed, plain] of [['WON’T Cónnect?!', 'wont connect'], ['“--upnp”', 'upnp'],
                                  ['(fee.*[\\', 'fee'], ['fee '.repeat(2500), 'fee']])
        check(`"${typed.slice(0, 20)}" finds the same as "${plain}"`,
              order(plain) !== '' && order(typed) === order(plain));
    for (const typed of ['teleg', 'telegarm bot', 'tellegram'])
        checkEqual(`"${typed}" finds Telegram`, find(typed)[0]?.heading, 'Telegram');
    for (const typed of ['', ' ?! ', '__proto__ qzx', 'what is a qzx', '矿池', '\ud800',
                         'z'.repeat(1e4)])
        checkEqual(`${JSON.stringify(typed.slice(0, 20))} finds nothing`, order(typed), '');
    check('the excerpt of a setting begins with that setting',
          find('--stratum-difficulty-min')[0].excerpt.startsWith('--stratum-difficulty-min'));
}

await script('manual_search', async () => {
    globalThis.fetch = async (name) => new Response(readFileSync(join(BIN, '../node/web', name)));
    check('the manual is built', (await fetch('manual.md')).ok); // loadPages would wait for it
    await loadPages();
    const index = makeIndex(allSections());
    const find = (question) => findSections(index, question);
    for (const set of read('tests/e2e/manual_questions.txt').split('\n== ').slice(1))
        judgeSet(find, allSections().map(placeOf), set);
    judgeInput(find);
});
