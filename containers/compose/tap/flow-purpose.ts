/**
 * Classifies the traffic with one peer and port as application calls, replication or cluster health checks. The result
 * depends on when each kind of traffic was last seen, relative to the others. So it does not change during an outage,
 * when there is no traffic. Pure.
 */
import type { TapPurpose } from '../../shared/protocol/tap.ts';

/**
 * Members of a database cluster send each other ordinary requests as well as health checks. A request within this time
 * after such a health check does not count as an application call.
 */
const MEMBERSHIP_US = 15_000_000;
/**
 * A caller that reads a replication stream counts as a replica only if it has made no ordinary calls for this long. A
 * caller that does both is an application, such as a change data capture service.
 */
const CALLS_US = 30_000_000;

export class FlowPurpose {
  #lastCallUs = -Infinity;
  #lastMemberMonitoringUs = -Infinity;
  #hasClientMonitoring = false;
  #lastReplicationUs = -Infinity;
  /**
   * When replication counts as stopped: the time of its last message plus the longest expected silence. The purpose
   * changes only once a member's health check arrives after this time.
   */
  #replicationExpiresUs = -Infinity;

  noteCall(atUs: number): void {
    this.#lastCallUs = atUs;
  }

  /**
   * Records a health check. `sender` is `member` for a server of a replicated database, or `client` for a client
   * library that polls which server is the primary.
   */
  noteMonitoring(sender: 'member' | 'client', atUs: number): void {
    if (sender === 'member') this.#lastMemberMonitoringUs = atUs;
    else this.#hasClientMonitoring = true;
  }

  /**
   * Forgets earlier calls when a replication stream starts, because a replica sets up its stream with ordinary
   * requests.
   */
  noteStreamStart(): void {
    this.#lastCallUs = -Infinity;
  }

  noteReplication(atUs: number, silenceMaxUs = MEMBERSHIP_US): void {
    this.#lastReplicationUs = atUs;
    this.#replicationExpiresUs = atUs + silenceMaxUs;
  }

  /** The purpose of the traffic, or null while it is still unknown. */
  get current(): TapPurpose | null {
    const isMember = this.#lastMemberMonitoringUs > this.#lastCallUs - MEMBERSHIP_US;
    if (isMember) return this.#replicationExpiresUs > this.#lastMemberMonitoringUs ? 'replication' : 'monitoring';
    if (this.#lastReplicationUs > this.#lastCallUs + CALLS_US) return 'replication';
    if (this.#lastCallUs > -Infinity) return 'calls';
    return this.#hasClientMonitoring ? 'monitoring' : null;
  }
}
