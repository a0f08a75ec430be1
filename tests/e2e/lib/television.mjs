// A UPnP device that is not a router. It is a program, whose argument is its address.
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:http';

const [SSDP_GROUP, SSDP_PORT] = ['239.255.255.250', 1900];
const HTTP_PORT = 49000;
const address = process.argv[2];
const ANSWER = ['HTTP/1.1 200 OK', 'ST: upnp:rootdevice', 'USN: uuid:1::upnp:rootdevice',
                `LOCATION: http://${address}:${HTTP_PORT}/`, '', ''].join('\r\n');
const DESCRIPTION = `<root><device>
    <deviceType>urn:schemas-upnp-org:device:MediaRenderer:1</deviceType>
</device></root>`;

const server = createServer((_, response) => {
    console.log('description sent');
    response.end(DESCRIPTION);
});
const socket = createSocket('udp4', (search, from) => {
    if (search.includes('upnp:rootdevice'))
        socket.send(ANSWER, from.port, from.address);
});
await once(server.listen(HTTP_PORT, address), 'listening');
await once(socket.bind(SSDP_PORT, SSDP_GROUP), 'listening');
socket.addMembership(SSDP_GROUP, address);
console.log('ready');
