/** Turns the measurements of an additional Docker host into check results, each with a suggested fix. */
import {
  verbatim,
  findingMessage,
  type Finding,
  type CheckId,
  type MachineCheck,
  type SwarmPort,
} from '../../shared/doctor/findings.ts';

export type HostMeasurements = {
  /** The host that Orrery itself runs on, for comparison. */
  home: { version: string; processor: string; address: string };
  version: string;
  processor: string;
  system: string;
  isRootless: boolean;
  /** How far this host's clock is ahead of Orrery's (negative if behind), and the error of that measurement. */
  clockAheadMs: number;
  clockErrorMs: number;
  /** Free disk space for containers; null if no test container could run. */
  freeBytes: number | null;
  /**
   * Results of probing the Swarm ports. Direction `to` is from Orrery's host to this one, and `from` is the reverse.
   * `isOpen` is null if the port was not tested.
   */
  ports: { port: SwarmPort; direction: 'to' | 'from'; isOpen: boolean | null }[];
  /**
   * True if containers on the two hosts can reach each other over the overlay network; otherwise the reason why not.
   */
  network: true | string;
  /** The Swarm manager reports the host as down although its Docker responds. */
  isDownInSwarm: boolean;
};

const GIBIBYTE = 1024 ** 3;
const FREE_BYTES_MIN = 2 * GIBIBYTE;
/**
 * Maximum clock offset between hosts. The nodes' hybrid logical clock rejects timestamps that are further in the future
 * than this.
 */
const CLOCK_AHEAD_MS_MAX = 500;

export function hostChecks(name: string, facts: HostMeasurements): MachineCheck[] {
  const { home, version, processor, clockAheadMs, clockErrorMs, freeBytes } = facts;
  const isSkewed = Math.abs(clockAheadMs) - clockErrorMs > CLOCK_AHEAD_MS_MAX;
  const unsupported = unsupportedReason(facts);
  const clock = { ms: Math.abs(clockAheadMs), error: clockErrorMs };
  const isAhead = clockAheadMs >= 0;
  const system = findingMessage('finding.host.system', { system: facts.system, version, own: home.version });
  const otherProcessor = findingMessage('finding.host.processor', { processor: home.processor });
  const drift = findingMessage(isAhead ? 'finding.host.clock-ahead' : 'finding.host.clock-behind', clock);
  const free = findingMessage('finding.free', { free: `${((freeBytes ?? 0) / GIBIBYTE).toFixed(1)} GiB` });
  return [
    checkResult('system', unsupported === null, system, unsupported),
    checkResult('processor', processor === home.processor, verbatim(processor), otherProcessor),
    checkResult('clock', !isSkewed, drift, findingMessage('finding.host.clock-fix', { host: name })),
    freeBytes === null
      ? { id: 'disk', ok: 'unknown', found: findingMessage('finding.host.no-container'), fix: null }
      : checkResult('disk', freeBytes >= FREE_BYTES_MIN, free, findingMessage('finding.host.disk-fix', { host: name })),
    ...facts.ports.map((probe) => portCheck(name, home.address, probe)),
    networkCheck(name, facts),
  ];
}

/** Checks the overlay network. The fix is to restart Docker if Swarm lists the host as down, or else to open a port. */
function networkCheck(host: string, { home, network, isDownInSwarm }: HostMeasurements): MachineCheck {
  if (network === true) return checkResult('network', true, findingMessage('finding.host.network'), null);
  if (isDownInSwarm) {
    const swarmDown = findingMessage('finding.host.swarm-down', { host });
    return checkResult('network', false, swarmDown, findingMessage('finding.host.swarm-fix', { host }));
  }
  const fix = findingMessage('finding.host.network-fix', { host, home: home.address });
  return checkResult('network', false, verbatim(network), fix);
}

const PORT_FINDINGS = {
  true: 'finding.host.port-open',
  false: 'finding.host.port-closed',
  null: 'finding.host.port-untried',
} as const;

function portCheck(
  host: string,
  homeAddress: string,
  { port, direction, isOpen }: HostMeasurements['ports'][number],
): MachineCheck {
  const owner = direction === 'to' ? host : homeAddress;
  const source = direction === 'to' ? homeAddress : host;
  return {
    id: `port-${port}-${direction}`,
    ok: isOpen ?? 'unknown',
    found: findingMessage(PORT_FINDINGS[`${isOpen}`], { owner }),
    fix: isOpen === false ? findingMessage('finding.host.port-fix', { port, owner, source }) : null,
  };
}

/** Why this Docker installation cannot join a Swarm, with the fix; null if it can. */
function unsupportedReason({ system, isRootless }: HostMeasurements): Finding | null {
  if (/Docker Desktop/.test(system)) return findingMessage('finding.host.desktop');
  return isRootless ? findingMessage('finding.host.rootless') : null;
}

const checkResult = (id: CheckId, ok: boolean, found: Finding, fix: Finding | null): MachineCheck => ({
  id,
  ok,
  found,
  fix: ok ? null : fix,
});
