// The part of qrcode-generator that the dashboard uses. The build makes qrcode.js from it.
interface QrCode {
    addData(text: string, mode: 'Alphanumeric' | 'Byte'): void;
    make(): void;
    getModuleCount(): number;
    isDark(row: number, column: number): boolean;
}
/** Version 0 is the smallest one that holds the data. Null in a build without the library. */
declare const qrcode: ((version: 0, correction: 'L' | 'M' | 'Q' | 'H') => QrCode) | null;
export default qrcode;
