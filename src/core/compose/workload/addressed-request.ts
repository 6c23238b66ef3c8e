/** A request with the place in the project to which it goes, and its name in a report. Pure. */
import { cutOffWords, subject } from '#containers/compose/tap/decoders/names.ts';
import { splitAddress, type RequestSpec } from '../../shared/input/request-spec.ts';
import type { RequestTarget } from '../../shared/input/request-targets.ts';
import { methodOf, specOf, type Noted } from './learned-requests.ts';
import { actionOf, type ActionRequest, type AddressedWrite } from './write-action.ts';

export const maskedPath = (path: string): string => subject(path.replace(/;.*/, ''), '/') || '/';

export class AddressedRequest {
  readonly spec: RequestSpec;
  readonly target: RequestTarget;

  constructor(spec: RequestSpec, target: RequestTarget) {
    [this.spec, this.target] = [spec, target];
  }

  /** Names the request without secrets: the path is masked like any observed path, and query values are left out. */
  get label(): string {
    const { path, query } = splitAddress(this.spec.address);
    const parameter = /^\?([a-z_]{1,12})=[^=]/i.exec(query)?.[1];
    const shownQuery = query.length <= 1 ? '' : parameter === undefined ? '?…' : `?${parameter}=…`;
    const { service, port } = this.target;
    return `${this.spec.method} ${service ?? 'localhost'}:${port}${maskedPath(path)}${shownQuery}`;
  }
}

/** As in a report. Null if the request cannot be repeated. */
export function addressOf({ kind, captured }: Omit<Noted, 'label'>): string | null {
  try {
    const spec = { ...specOf({ kind, captured }), method: methodOf(captured) };
    return new AddressedRequest(spec, { service: captured.node, port: captured.port }).label;
  } catch {
    return null;
  }
}

/** Two long paths may differ only where their address ends. */
export function addressedOf(address: string, request: ActionRequest): AddressedWrite {
  const { names, fields } = actionOf(request);
  return { address, action: { names, fields: [...cutOffWords(request.target.replace(/[?;].*/, '')), ...fields] } };
}
