/**
 * Tracks which connection a follower uses to respond to each primary. A peer may have several connections to this node,
 * such as a hung connection and its replacement. Responses use the connection on which the primary's last message
 * arrived, because the primary is certain to read that one.
 */
export class PrimaryConnections<Connection> {
  readonly #connections = new Map<string, Connection>();

  to(primary: string): Connection | undefined {
    return this.#connections.get(primary);
  }

  received(primary: string, connection: Connection): void {
    this.#connections.set(primary, connection);
  }

  closed(primary: string, connection: Connection): void {
    if (this.#connections.get(primary) === connection) this.#connections.delete(primary);
  }
}
