// Reads a mail of the node's outbox: its recipient, and the text of all its textual parts.

/** `message` has one character per byte. */
export function readMail(message) {
  const { header, text } = part(message);
  return { to: header('to'), text };
}

function part(source) {
  const end = source.indexOf('\r\n\r\n');
  const head = source.slice(0, end).replace(/\r\n[ \t]+/g, ' ');
  const body = source.slice(end + 4);
  const header = (name) => head.match(new RegExp(`^${name}: *(.*)$`, 'im'))?.[1] ?? '';
  const boundary = header('content-type').match(/boundary="([^"]+)"/)?.[1];
  if (boundary) {
    const parts = body.split(`--${boundary}`).slice(1, -1);
    return { header, text: parts.map((inner) => part(inner).text).join('\n') };
  }
  const isText = header('content-type').startsWith('text/');
  return { header, text: isText ? decode(body, header('content-transfer-encoding')).toString() : '' };
}

function decode(body, encoding) {
  if (encoding === 'base64') return Buffer.from(body, 'base64');
  if (encoding !== 'quoted-printable') return Buffer.from(body, 'latin1');
  const byte = (_, digits) => String.fromCharCode(parseInt(digits, 16));
  return Buffer.from(body.replaceAll('=\r\n', '').replace(/=([0-9A-F]{2})/g, byte), 'latin1');
}
