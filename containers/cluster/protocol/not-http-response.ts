/** The response that a non-HTTP port sends to a browser or other HTTP client. */

/** Returns a raw HTTP 400 response. `protocol` names what the port does speak, such as "line mode". */
export function notHttpResponse(protocol: string): string {
  const text = `This port speaks ${protocol}, not HTTP.\n`;
  return `HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: ${text.length}\r\nConnection: close\r\n\r\n${text}`;
}
