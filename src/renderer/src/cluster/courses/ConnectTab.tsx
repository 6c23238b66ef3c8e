/** Shows how to connect your own program: its address, a complete example and live diagnostics. */
import { Button, SegmentedControl, Select } from '@mantine/core';
import { useState } from 'react';
import { IconCircleCheck, IconCircleDashed, IconCircleX } from 'virtual:icons';
import type { ProtocolCheck, ProgramKind, ObservedProgram } from '#core/shared/state/course-diagnosis.ts';
import { addressesWith } from '#core/cluster/course/courses.ts';
import { exampleOf } from '#core/cluster/course/programs/program-kinds.ts';
import {
  PROGRAM_LANGUAGES,
  PROGRAMS,
  targetOf,
  type Program,
  type ProgramLanguage,
} from '#core/cluster/course/programs/program-kinds.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { withErrorNotice } from '../../shared/actions.ts';
import { getClient } from '../../shared/bridge.ts';
import { messages, t, type MessageKey } from '../messages/i18n.ts';
import { CopyCurl } from '../../shared/parts/buttons.tsx';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { toneOf } from '../../shared/ui/StateText.tsx';
import { EmptyState, Section } from '../../shared/ui/layout.tsx';
import { formatClock } from '../../shared/ui/format-clock.ts';
import { useAddresses } from './use-addresses.ts';

const LANGUAGE_LABELS: Record<ProgramLanguage, string> = {
  python: 'Python',
  javascript: 'JavaScript',
  java: 'Java',
  curl: 'curl',
};

export function ConnectTab() {
  const [program, setProgram] = useState<Program>('webhook-worker');
  const [language, setLanguage] = useState<ProgramLanguage>('python');
  return (
    <div className="split">
      <Section title={t('connect.program')}>
        <div className="stack pad">
          <div className="row">
            <Select
              aria-label={t('connect.kind')}
              data={PROGRAMS.map((value) => ({ value, label: t(`program.${value}`) }))}
              value={program}
              onChange={(value) => value && setProgram(value)}
              w={220}
            />
            <SegmentedControl
              aria-label={t('connect.language')}
              value={language}
              onChange={setLanguage}
              data={PROGRAM_LANGUAGES.map((value) => ({ value, label: LANGUAGE_LABELS[value] }))}
            />
          </div>
          <p>{t(`program.${program}.text`)}</p>
          <Example program={program} language={language} />
        </div>
      </Section>
      <Diagnosis />
    </div>
  );
}

function Example({ program, language }: { program: Program; language: ProgramLanguage }) {
  const { has: hasCluster, addresses } = useAddresses();
  // Null if the program's port is not published. The example then shows the address that the port would have.
  const publishedTarget = targetOf(program, addresses);
  const target = publishedTarget ?? targetOf(program, addressesWith(['lines', 'sockets'], ''));
  if (target === null) return null;
  const text = exampleOf(program, language, target);
  const showsUrl = publishedTarget === null || publishedTarget.url.includes('://');
  const portStatus = publishedTarget === null ? 'connect.not-published' : 'courses.listening';
  return (
    <>
      <p className="row" data-testid="connect-address" data-open={hasCluster && publishedTarget !== null}>
        <span className="mono">{showsUrl ? target.url : `${target.host}:${target.port}`}</span>
        <span className="dim">{hasCluster ? t(portStatus) : t('connect.no-cluster')}</span>
        <CopyCurl curl={text} />
      </p>
      {/* Focusable, so that the keyboard can scroll it. */}
      <pre className="code" tabIndex={0} role="group" aria-label={t('connect.example')}>
        {text}
      </pre>
    </>
  );
}

const ICONS = { done: IconCircleCheck, failed: IconCircleX, waiting: IconCircleDashed };

/** Protocol checklist for each connected program. */
function Diagnosis() {
  const programs = useCluster((snapshot) => snapshot.programs);
  return (
    <Section title={t('diagnosis.title')}>
      {programs.length === 0 ? (
        <EmptyState title={t('diagnosis.none')} text={t('diagnosis.none-text')} />
      ) : (
        <ul aria-label={t('diagnosis.title')}>
          {programs.map((program) => (
            <Program key={program.id} program={program} />
          ))}
        </ul>
      )}
    </Section>
  );
}

function Program({ program }: { program: ObservedProgram }) {
  const { kind, peer, node, atMs, ended, checks, isAnonymous } = program;
  const nowMs = useNowMs(1_000);
  // A web page's `peer` is its origin. Browsers send 'null' for a page without one, such as a local file.
  const canAllowOrigin = kind === 'page' && peer !== 'null' && checks.some(({ state }) => state === 'failed');
  return (
    <li className="toolbar" data-ended={ended} data-kind={kind}>
      <div className="row">
        <h3>{t(isAnonymous ? 'diagnosis.anonymous' : `diagnosis.kind.${kind}`)}</h3>
        <span className="mono">{[peer, node === peer ? null : node].filter(Boolean).join(' · ')}</span>
        <span className="num dim">
          {ended ? `${t('diagnosis.ended')} · ` : ''}
          {t('age.ago', { age: formatElapsed(nowMs - atMs) })}
        </span>
      </div>
      <ol className="checks">
        {checks.map((check) => (
          <CheckLine key={check.check} kind={kind} check={check} />
        ))}
      </ol>
      {canAllowOrigin && (
        <Button size="xs" onClick={() => fireAndForget(withErrorNotice(() => allowPages(peer)))}>
          {t('diagnosis.allow')}
        </Button>
      )}
    </li>
  );
}

/**
 * Returns the message key that describes what a protocol check expects or how to fix it. A message specific to the
 * program kind takes precedence over the generic one.
 */
function textOf(topic: 'expect' | 'fix', kind: ProgramKind, check: ProtocolCheck['check']): MessageKey {
  const specificKey = `${topic}.${kind}.${check}`;
  return (specificKey in messages ? specificKey : `${topic}.${check}`) as MessageKey;
}

const allowPages = (origin: string) => getClient().call('cluster.allow-origin', { origin, isAllowed: true });

/** One protocol check. If it failed, shows what was received and how to fix it; `fixHint` names a specific fix. */
function CheckLine({ kind, check: line }: { kind: ProgramKind; check: ProtocolCheck }) {
  const { check, state, times, atMs, code, reason, fixHint } = line;
  const Icon = ICONS[state];
  return (
    <li data-check={check} data-state={state} data-tone={toneOf(state)}>
      <Icon size={16} role="img" aria-label={t(`diagnosis.state.${state}`)} />
      <div>
        <span>{t(textOf('expect', kind, check))}</span>
        {state === 'failed' && (
          <dl className="facts alert">
            <dt>{t('diagnosis.received')}</dt>
            <dd className="mono">{reason ?? code ?? t('diagnosis.nothing')}</dd>
            <dt>{t('diagnosis.fix')}</dt>
            <dd>{t(fixHint === null ? textOf('fix', kind, check) : `fix.${fixHint}`)}</dd>
          </dl>
        )}
      </div>
      <span className="num dim push">
        {times > 1 ? `${times}× · ` : ''}
        {atMs === null ? '' : formatClock(atMs)}
      </span>
    </li>
  );
}
