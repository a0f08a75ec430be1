// Draws a text as a QR code.
const SVG = 'http://www.w3.org/2000/svg';
const QUIET_ZONE = 4; // light modules around a QR code, which readers need

/**
 * @param {string} text
 * @param {'Alphanumeric' | 'Byte'} mode - The first makes a smaller code, but has no small letters.
 * @param {string} label - For screen readers.
 * @returns {Promise<SVGElement | null>} Null in a build without qrcode-generator.
 */
export async function makeQrCode(text, mode, label) {
    const { default: qrcode } = await import('../qrcode.js');
    if (qrcode === null)
        return null;
    const code = qrcode(0, 'M');
    code.addData(text, mode);
    code.make();
    const size = code.getModuleCount();
    let modules = '';
    for (let row = 0; row < size; row++)
        for (let column = 0; column < size; column++)
            modules += code.isDark(row, column) ? `M${column} ${row}h1v1h-1z` : '';
    const picture = document.createElementNS(SVG, 'svg');
    const side = size + 2 * QUIET_ZONE;
    picture.setAttribute('class', 'qr-code');
    picture.setAttribute('role', 'img');
    picture.setAttribute('aria-label', label);
    picture.setAttribute('viewBox', `${-QUIET_ZONE} ${-QUIET_ZONE} ${side} ${side}`);
    picture.appendChild(document.createElementNS(SVG, 'path')).setAttribute('d', modules);
    return picture;
}
