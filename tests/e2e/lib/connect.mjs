// The card "Connect your miner", as a visitor uses it.

/** Fills the form. answers: address, aux_address, worker, host (texts); device, protocol, mode,
 *  whose (values of the lists, such as "antminer-l", "v2", "solo"); no_aux (true or false). */
export async function fillConnect(watched, answers) {
    for (const [name, value] of Object.entries(answers)) {
        const field = watched.page.locator(`#connect [name="${name}"]`);
        await field.waitFor({ state: 'attached' });
        const fold = watched.page.locator(`#connect details:not([open]):has([name="${name}"])`);
        if (await fold.count() > 0)
            await fold.locator('summary').click();
        if (typeof value === 'boolean')
            await field.setChecked(value);
        else if (['device', 'protocol', 'mode', 'whose'].includes(name))
            await field.selectOption(value);
        else
            await field.fill(value);
    }
}

/** Waits for the values, and returns them by the names of the device's fields. */
export async function readSettings(watched) {
    await watched.page.locator('#connect .settings dt').first().waitFor();
    return Object.fromEntries(await watched.page.$$eval('#connect .settings dt', (all) =>
        all.map((dt) => [dt.textContent, dt.nextElementSibling.firstChild.textContent])));
}

/** Presses the button of one value, and returns the text that a paste then inserts. */
export async function copySetting({ page }, label) {
    await page.getByRole('button', { name: `Copy ${label}`, exact: true }).click();
    await page.getByRole('button', { name: `Copied ${label}`, exact: true }).waitFor();
    return readClipboard({ page });
}

export async function readClipboard({ page }) {
    const area = await page.locator('body').evaluateHandle((body) =>
        body.appendChild(body.ownerDocument.createElement('textarea')));
    await area.press('Control+V');
    return area.evaluate((element) => {
        element.remove();
        return element.value;
    });
}

/** Waits for a line below the values: "is connected", "was refused", "first share is accepted". */
export function waitForMiner(watched, text) {
    return watched.waitForText('#connect .progress', text);
}
