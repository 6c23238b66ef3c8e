/** The choice of checks for the next run. It survives a reload of the window. */
import { Button, Checkbox } from '@mantine/core';
import { useSessionStorage } from '@mantine/hooks';
import { FAULT_NAMES, type AnyFault } from '#core/compose/resilience/recording/events.ts';
import { isOutage, sandboxFaults } from '#core/compose/resilience/planning/sandbox-faults.ts';
import { t } from '../../messages/i18n.ts';
import type { Checks } from '../retest.ts';
import styles from './setup.module.css';

/** Faults and connections are selected by default, and third parties are not. */
type Choice = Record<'connections' | 'thirdParties', readonly string[]> & {
  /** The faults that are offered. */
  faults: readonly AnyFault[];
  checks: Checks;
  /** The selected connections, including third parties. */
  selected: string[];
  isSelected(this: void, name: string): boolean;
  toggle(this: void, names: readonly string[]): void;
};

const NONE: string[] = [];

const ALL_FAULTS: readonly AnyFault[] = [...FAULT_NAMES, 'pair'];

const storageKey = (project: string): string => `orrery.checks.${project}`;

/** Takes effect when the choice is next shown. */
export const chooseFaults = (project: string, faults: readonly AnyFault[]): void =>
  sessionStorage.setItem(storageKey(project), JSON.stringify(ALL_FAULTS.filter((other) => !faults.includes(other))));

function faultsToRun(chosen: readonly AnyFault[], isOnCopy: boolean): Omit<Checks, 'only'> {
  if (!isOnCopy) return { faults: chosen.filter(isOutage) };
  const { ofWrites, underTraffic } = sandboxFaults(chosen);
  return { faults: underTraffic, sandbox: { faults: ofWrites, writes: [] } };
}

/** `twice`, `kill` and `pair` are offered only if the run sends a write. */
export function useChoice(
  project: string,
  connections: readonly string[],
  thirdParties: readonly string[],
  { hasWrites, isOnCopy }: Record<'hasWrites' | 'isOnCopy', boolean>,
): Choice {
  // The names whose selection differs from the default.
  const [changed, setChanged] = useSessionStorage({
    key: storageKey(project),
    defaultValue: NONE,
    getInitialValueInEffect: false,
  });
  const isSelected = (name: string): boolean => changed.includes(name) === thirdParties.includes(name);
  const edges = [...connections, ...thirdParties];
  const faults = ALL_FAULTS.filter((fault) => hasWrites || isOutage(fault));
  const [areFaultsDefault, selected] = [faults.every(isSelected), edges.filter(isSelected)];
  const areEdgesDefault = !edges.some((edge) => changed.includes(edge));
  return {
    connections,
    thirdParties,
    faults,
    // An empty list also tests the connections that have not been seen yet.
    checks: {
      ...faultsToRun(areFaultsDefault ? ALL_FAULTS : faults.filter(isSelected), isOnCopy),
      only: areEdgesDefault ? [] : selected,
    },
    selected,
    isSelected,
    toggle: (names) => setChanged([...new Set(changed).symmetricDifference(new Set(names))]),
  };
}

export function ChoiceOfChecks({ choice }: { choice: Choice }) {
  const { connections, thirdParties } = choice;
  const asEdge = (name: string) => ({ name, label: name });
  const faults = choice.faults.map((name) => ({
    name,
    label: t(`resilience.fault.${name}`),
    hint: t(name === 'pair' ? 'resilience.writes.hint.pair' : `resilience.hint.${name}`),
  }));
  return (
    <div className={styles['choice']}>
      <Group title={t('resilience.faults')} items={faults} choice={choice} />
      <Group title={t('resilience.tab-connections')} items={connections.map(asEdge)} choice={choice} />
      <Group title={t('resilience.third-parties')} items={thirdParties.map(asEdge)} choice={choice} />
    </div>
  );
}

type GroupProps = { title: string; items: { name: string; label: string; hint?: string }[]; choice: Choice };

function Group({ title, items, choice: { isSelected, toggle } }: GroupProps) {
  if (items.length === 0) return null;
  const names = items.map(({ name }) => name);
  const unselected = names.filter((name) => !isSelected(name));
  return (
    <>
      <span className="dim">{title}</span>
      <div className="row wide-gap" role="group" aria-label={title}>
        {items.map(({ name, label, hint }) => (
          <span key={name} title={hint}>
            <Checkbox label={label} checked={isSelected(name)} onChange={() => toggle([name])} />
          </span>
        ))}
        {items.length > 2 && (
          <Button variant="subtle" onClick={() => toggle(unselected.length > 0 ? unselected : names)}>
            {t('resilience.toggle-all')}
          </Button>
        )}
      </div>
    </>
  );
}
