// A collector of traces on loopback, and a strict check of its requests by the message types that
// the OpenTelemetry project generates from its schema.
import { createServer } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
// An alias of @opentelemetry/otlp-transformer 0.216.0, the last release with these types. Later
// ones have a hand-written encoder, and can neither decode nor verify a request.
import root from 'otlp-types/build/src/generated/root.js';

const { ExportTraceServiceRequest: Request } = root.opentelemetry.proto.collector.trace.v1;
// OTLP has these bytes in hex, where the JSON of Protobuf has base64.
const ID_DIGITS = { traceId: 32, spanId: 16, parentSpanId: 16 };

function readId(key, value) {
    if (!Object.hasOwn(ID_DIGITS, key))
        return value;
    if (typeof value !== 'string' || value.length !== ID_DIGITS[key] ||
        !/^[0-9a-f]*[1-9a-f][0-9a-f]*$/i.test(value))
        throw new Error(`${key} is not ${ID_DIGITS[key]} hex digits, or is zero`);
    return Buffer.from(value, 'hex').toString('base64');
}

/** Returns why the text is no ExportTraceServiceRequest; '' if it is one. A decoder skips unknown
 *  members and converts wrong types, so the request must return unchanged from the binary form. */
export function faultOfRequest(text) {
    try {
        const sent = JSON.parse(text, readId);
        const message = Request.fromObject(sent);
        const decoded = Request.decode(Request.encode(message).finish());
        const back = Request.toObject(decoded, { longs: String, bytes: String });
        // The binary form has no empty lists.
        const wanted = JSON.parse(JSON.stringify(sent, (key, value) =>
            (key === 'attributes' && Array.isArray(value) && value.length === 0 ? undefined
                                                                                : value)));
        return Request.verify(message) ??
               (isDeepStrictEqual(back, wanted) ? '' : `decoded as ${JSON.stringify(back)}`);
    } catch (error) {
        return error.message;
    }
}

export class Collector {
    requests = []; // { method, url, headers, text, spans }
    isHanging = false;

    static async open() {
        const collector = new Collector();
        collector.server = createServer((request, response) => collector.take(request, response));
        await new Promise((resolve) => collector.server.listen(0, '127.0.0.1', resolve));
        collector.port = collector.server.address().port;
        return collector;
    }

    async take(request, response) {
        const chunks = [];
        for await (const chunk of request)
            chunks.push(chunk);
        const text = Buffer.concat(chunks).toString();
        const { spans } = JSON.parse(text).resourceSpans[0].scopeSpans[0];
        const { method, url, headers } = request;
        this.requests.push({ method, url, headers, text, spans });
        if (!this.isHanging)
            response.setHeader('Content-Type', 'application/json').end('{"partialSuccess":{}}');
    }

    close() {
        this.server.close();
        this.server.closeAllConnections();
    }
}
