/** Every check of a report: a table of connections and one of services, with a column per fault. A cell expands. */
import { useState } from 'react';
import { connectionKey, isOnEdge, serviceSubject, type ServiceEdge } from '#core/compose/resilience/edge.ts';
import type { ResilienceProgress } from '#core/compose/resilience/runner/progress.ts';
import { SERVICE_FAULTS, type FaultName } from '#core/compose/resilience/recording/events.ts';
import { describeCell, type Cell } from '#core/compose/resilience/claims/cell.ts';
import { edgeLabel } from '#core/compose/resilience/result/coverage.ts';
import { isEarlier } from '#core/compose/resilience/result/earlier-results.ts';
import {
  connectionFaultsOf,
  describeOrigins,
  faultsOf,
  type ResilienceReport,
} from '#core/compose/resilience/result/report.ts';
import { joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { t, type MessageKey } from '../messages/i18n.ts';
import table from '../../shared/ui/table.module.css';
import { Age } from './Age.tsx';
import { CellButton, NoResult } from './CellButton.tsx';
import { CellEvidence } from './CellEvidence.tsx';
import { translate } from './resilience-view.ts';
import styles from './resilience.module.css';

type Subject = { edge: ServiceEdge; cells: Cell[]; applying?: readonly FaultName[] | undefined; about?: string };
/** `isOutdated`: whether a later run has begun, so that every result is an earlier one. */
type Props = { report: ResilienceReport; progress: ResilienceProgress | null; isOutdated: boolean };

export function Matrix(run: Props) {
  const { report } = run;
  const connections = report.rows.map((row) => ({
    edge: row,
    cells: row.cells,
    applying: row.faults,
    about: joinMessages(describeOrigins(row), translate),
  }));
  const services = (report.services ?? []).map((row) => ({
    edge: serviceSubject(row.service),
    cells: row.cells,
    applying: faultsOf(row),
  }));
  const serviceFaults = SERVICE_FAULTS.filter((fault) => services.some(({ applying }) => applying.includes(fault)));
  return (
    <>
      <Checks
        title={t('resilience.tab-connections')}
        faults={connectionFaultsOf(report.rows)}
        subjects={connections}
        {...run}
      />
      <Checks title={t('resilience.services')} faults={serviceFaults} subjects={services} {...run} />
    </>
  );
}

type TableProps = Props & { faults: readonly FaultName[] };

function Checks({ title, subjects, ...shared }: TableProps & { title: string; subjects: readonly Subject[] }) {
  // A retest of a connection lists its caller as a service, without checking it.
  const isPlanned = shared.faults.some((fault) => shared.report.faults.includes(fault));
  if (subjects.length === 0 || !isPlanned) return null;
  return (
    <div className={`${table['across']} ${styles['matrix']}`}>
      <table className={`${table['table']} ${styles['report']}`} aria-label={title}>
        <thead>
          <tr>
            <th>{title}</th>
            {shared.faults.map((fault) => (
              <th key={fault} title={t(`resilience.hint.${fault}`)}>
                {t(`resilience.fault.${fault}`)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {subjects.map((subject) => (
            <Row key={connectionKey(subject.edge)} subject={subject} {...shared} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Row({ subject, faults, report, progress, isOutdated }: TableProps & { subject: Subject }) {
  const { edge, cells, applying = faults, about } = subject;
  const [openFault, setOpenFault] = useState<FaultName | null>(null);
  const openCell = cells.find(({ fault }) => fault === openFault);
  const oldestMs = Math.min(...cells.map(({ atMs }) => atMs ?? report.startedAtMs));
  return (
    <>
      <tr>
        <th scope="row" title={about}>
          <span className="mono">{edgeLabel(report, edge)}</span>
          <span className={styles['detail']}>{cells.length > 0 && <Age atMs={oldestMs} />}</span>
        </th>
        {faults.map((fault) => {
          const cell = cells.find((other) => other.fault === fault);
          const pending = applying.includes(fault) ? pendingState(progress, edge, fault) : 'resilience.inapplicable';
          const isOpen = fault === openFault;
          return (
            <td key={fault} data-selected={isOpen}>
              {cell !== undefined && pending !== 'resilience.testing' ? (
                <CellButton
                  state={cell.state}
                  said={describeCell(cell).map(translate)}
                  isEarlier={isOutdated || isEarlier(report, cell)}
                  isOpen={isOpen}
                  onClick={() => setOpenFault(isOpen ? null : fault)}
                />
              ) : (
                <NoResult text={pending} />
              )}
            </td>
          );
        })}
      </tr>
      {openCell && (
        <tr>
          <td colSpan={faults.length + 1} className={styles['evidence']}>
            <CellEvidence cell={openCell} edge={edge} />
          </td>
        </tr>
      )}
    </>
  );
}

/** Whether a check is running, is queued, or is no part of the run in progress. */
function pendingState(progress: ResilienceProgress | null, edge: ServiceEdge, fault: FaultName): MessageKey {
  if (progress?.running?.some((check) => check.fault === fault && isOnEdge(check, edge))) return 'resilience.testing';
  const { faults = [], rows = [], services = [] } = progress?.report ?? {};
  const subjects = [...rows, ...services.map(({ service }) => serviceSubject(service))];
  const isQueued = faults.includes(fault) && subjects.some((subject) => isOnEdge(subject, edge));
  return isQueued ? 'resilience.queued' : 'resilience.not-tested';
}
