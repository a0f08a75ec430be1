// Steps of an admin on the page Settings. `watched` is a WatchedPage of browser.mjs.

/** Signs in on the page Settings, which must be open. */
export async function signIn(watched, name, password) {
    const card = watched.page.locator('#session');
    await card.locator('[name="name"]').fill(name);
    await card.locator('[name="password"]').fill(password);
    await card.getByRole('button', { name: 'Sign in', exact: true }).click();
    await watched.waitForText('#session', 'Signed in as');
}

/** Goes to the page Settings, and unfolds all its cards. */
export async function openSettings(watched) {
    await watched.goTo('settings');
    await watched.page.locator('.page details').evaluateAll((all) => {
        all.forEach((details) => { details.open = true; });
    });
}

/** Opens a card, fills fields by their names, and presses "Test" or "Save".
 *  @returns {Promise<string>} the result that the card shows */
export async function submitCard(watched, name, values, button) {
    const card = watched.page.locator(`#set-${name}`);
    await watched.page.locator(`#set-${name}-fold`).waitFor();
    await watched.unfold(`set-${name}`);
    for (const [field, value] of Object.entries(values)) {
        const input = card.locator(`[name="${field}"]`);
        if (await input.evaluate((element) => element.tagName) === 'SELECT')
            await input.selectOption(value);
        else if (await input.getAttribute('type') === 'file')
            await input.setInputFiles(value);
        else if (await input.getAttribute('type') === 'checkbox')
            await input.setChecked(value === '1');
        else
            await input.fill(value);
    }
    // The previous result stays until a dialog has closed, and must not pass for the new one.
    await card.locator('.outcome').evaluateAll((all) => {
        all.forEach((result) => { delete result.dataset.tone; });
    });
    await card.getByRole('button', { name: button, exact: true }).click();
    if ((name === 'pool' || values.http_port !== undefined) && button === 'Save')
        await watched.page.locator('dialog').getByRole('button', { name: 'Save' }).click();
    const outcome = card.locator('.outcome[data-tone]:not([data-tone="none"])');
    await outcome.waitFor();
    return (await card.locator('.field-problem, .outcome').allInnerTexts()).join(' ').trim();
}

/** Opens the card of the daemon as a banner's link does, signs in, and saves the daemon's login.
 *  @param {{ name: string, password: string }} account
 *  @param {{ user?: string, password: string }} login - Without a user, the stored one stays.
 *  @returns {Promise<string>} the result, which begins with "Saved." if the daemon accepts it */
export async function repairDaemonPassword(watched, account, login) {
    await watched.goTo('settings/daemon');
    if (await watched.page.locator('#session [name="name"]').isVisible())
        await signIn(watched, account.name, account.password);
    return submitCard(watched, 'daemon', login, 'Save');
}
