/** Builds the sequence diagram of a weak spot: the calls that show it, and the fault around them. Pure. */
import { OUTSIDE } from '../../shared/services/traffic.ts';
import { edgeText, type ServiceEdge } from '../resilience/edge.ts';
import { formatRoundedMs, type ResilienceMessage } from '../resilience/message.ts';
import type { EvidenceStep } from '../resilience/facts/evidence-step.ts';
import { needsNoFault } from '../resilience/result/causes.ts';
import type { ReportedWeakness } from '../resilience/result/report.ts';
import type { Text } from '../../shared/texts.ts';
import {
  lanesOf,
  type ArrowStyle,
  type Lane,
  type Sequence,
  type Span,
  type Step,
} from '../../shared/sequence/sequence.ts';
import type { TranslateSequence } from '../../shared/sequence/texts.ts';

type Call = Extract<EvidenceStep, { type: 'call' }>;

const FAULT_STARTS: Record<ReportedWeakness['fault'], Text> = {
  twice: ['A write is sent twice', 'Une écriture est envoyée deux fois', 'Una escritura se envía dos veces'],
  slow: ['Calls to {to} are delayed', 'Les appels vers {to} sont retardés', 'Las llamadas a {to} se retrasan'],
  hung: ['{to} stops responding', '{to} cesse de répondre', '{to} deja de responder'],
  refused: ['{to} refuses connections', '{to} refuse les connexions', '{to} rechaza las conexiones'],
  cut: ['Calls to {to} are cut', 'Les appels vers {to} sont coupés', 'Las llamadas a {to} se cortan'],
  frozen: ['a replica of {to} is frozen', 'une réplique de {to} est figée', 'una réplica de {to} está congelada'],
  restarted: ['{to} is restarted', '{to} est redémarré', '{to} se reinicia'],
  stop: ['{to} is about to be stopped', '{to} va être arrêté', '{to} va a detenerse'],
  kill: ['{to} is about to be killed', '{to} va être tué', '{to} va a ser matado'],
  start: [
    '{to} is restarted while its dependencies refuse connections',
    '{to} redémarre pendant que ses dépendances refusent les connexions',
    '{to} se reinicia mientras sus dependencias rechazan las conexiones',
  ],
};

const TEXTS = {
  fault: ['fault', 'panne', 'fallo'],
  end: ['fault ends', 'fin de panne', 'fin del fallo'],
  ended: ['The fault ended', 'La panne a pris fin', 'El fallo terminó'],
  call: ['{from} sent {name} to {to}', '{from} a envoyé {name} à {to}', '{from} envió {name} a {to}'],
  response: ['{to} responded after {time}', '{to} a répondu après {time}', '{to} respondió tras {time}'],
  cut: [
    '{to} served the call, but its response was dropped',
    '{to} a traité l’appel, mais sa réponse a été perdue',
    '{to} atendió la llamada, pero su respuesta se perdió',
  ],
  dropped: ['response dropped', 'réponse perdue', 'respuesta perdida'],
  unserved: [
    'The connection was reset before {to} served the call',
    'La connexion a été coupée avant que {to} ne traite l’appel',
    'La conexión se cortó antes de que {to} atendiera la llamada',
  ],
  kill: ['SIGKILL', 'SIGKILL', 'SIGKILL'],
  killed: ['{to} was killed', '{to} a été tué', 'Se mató a {to}'],
  reset: ['reset', 'coupé', 'cortada'],
  refused: ['refused', 'refusé', 'rechazada'],
  failed: ['The call failed after {time}', 'L’appel a échoué après {time}', 'La llamada falló tras {time}'],
  gaveUp: ['gave up', 'abandon', 'desistió'],
  closed: ['{from} gave up after {time}', '{from} a abandonné après {time}', '{from} desistió tras {time}'],
  waiting: ['still waiting', 'attend encore', 'sigue esperando'],
  waits: [
    '{from} has had no response for {time}',
    '{from} est sans réponse depuis {time}',
    '{from} lleva {time} sin respuesta',
  ],
  stop: ['stop', 'arrêt', 'parada'],
  signal: [
    '{service} was asked to stop',
    'L’arrêt de {service} a été demandé',
    'Se pidió a {service} que se detuviera',
  ],
  exit: ['exit {code}', 'sortie {code}', 'salida {code}'],
  exited: ['{service} exited', '{service} s’est arrêté', '{service} terminó'],
  weak: ['weak spot', 'point faible', 'punto débil'],
  failure: ['failure', 'échec', 'error'],
} satisfies Record<string, Text>;

/** Null for a weak spot without evidence, as in the reports of earlier releases. Times count from the fault's start. */
export function weaknessSequence(
  weakness: ReportedWeakness,
  t: TranslateSequence,
  translate: (said: ResilienceMessage) => string,
): Sequence | null {
  const { edge, fault, said, evidence, proof } = weakness;
  if (evidence === undefined) return null;
  const { faultMs, watchedMs, steps: events } = evidence;
  const calls = events.filter((step) => step.type === 'call');
  // The evidence shows a call that the fault held back as it was when the fault ended.
  const lastSeenMs = ({ atMs, endMs }: Call): number =>
    endMs ?? (fault === 'hung' && atMs < faultMs ? faultMs : watchedMs);
  // Under `cut`, a stored result of the audit has the callee's view, in which a served call has its own outcome.
  const isCalleeView = (call: Call): boolean =>
    proof !== undefined && fault === 'cut' && call.from === edge.from && call.to !== OUTSIDE;
  const kill = fault === 'kill' ? events.find(({ type }) => type === 'exit') : undefined;
  // A process that was killed did not give up on its calls.
  const isAborted = ({ from, outcome }: Call): boolean =>
    kill !== undefined && from === edge.to && outcome === 'gave-up';
  const exchanges = calls.map((call) =>
    callSteps(isAborted(call) ? { ...call, outcome: 'sent' } : call, lastSeenMs(call), isCalleeView(call), t),
  );
  const seen = [
    ...inOrder(exchanges),
    ...events.flatMap((step) => (step.type === 'call' || step === kill ? [] : processStep(step, t))),
  ];
  const startMs = kill?.atMs ?? 0;
  // Without steps, the evidence is that nothing happened until the check ended.
  const verdictMs = seen.length === 0 ? watchedMs : Math.max(startMs, ...seen.map(({ atMs }) => atMs));
  const hasEnded = faultMs < verdictMs && fault !== 'stop' && (fault !== 'kill' || faultMs > startMs);
  const onFault = { kind: 'note', lane: edge.to, tone: 'warning' } as const;
  const [label, title] = kill ? [TEXTS.kill, TEXTS.killed] : [TEXTS.fault, FAULT_STARTS[fault]];
  const verdict: Step[] = [
    { kind: 'note', lane: edge.from, tone: 'error', atMs: verdictMs, label: t(TEXTS.weak), title: translate(said) },
  ];
  const steps: Step[] = [
    { ...onFault, atMs: startMs, label: t(label), title: t(title, { to: edge.to }) },
    ...(hasEnded ? [{ ...onFault, atMs: faultMs, label: t(TEXTS.end), title: t(TEXTS.ended) }] : []),
    ...seen,
    ...verdict,
  ];
  const spans: Span[] = [
    { kind: 'fault', lanes: [edge.to], fromMs: startMs, toMs: hasEnded ? faultMs : null },
    ...calls.map(busySpan),
  ];
  return {
    title: `${edgeText(edge)}: ${translate(said)}`,
    zeroMs: 0,
    lanes: lanesFor(edge, calls, steps),
    steps: needsNoFault(weakness) ? [...seen, ...verdict] : steps,
    spans: spans.filter(({ kind }) => kind !== 'fault' || !needsNoFault(weakness)),
    legend: legendOf(t),
  };
}

/** Within one millisecond, a call ends before the request that waits for it. */
const inOrder = (exchanges: readonly Step[][]): Step[] => [
  ...exchanges.flatMap((steps) => steps.slice(0, 1)),
  ...exchanges.toReversed().flatMap((steps) => steps.slice(1)),
];

const busySpan = ({ from, atMs, endMs }: Call): Span => ({ kind: 'busy', lanes: [from], fromMs: atMs, toMs: endMs });

const legendOf = (t: TranslateSequence): Sequence['legend'] => ({
  success: t('sequence.operation.response'),
  failure: t(TEXTS.failure),
  unknown: t(TEXTS.dropped),
  fault: t('sequence.legend.fault'),
  busy: t('sequence.legend.busy'),
});

/** Upstream comes first. */
function lanesFor(edge: Pick<ServiceEdge, 'from' | 'to'>, calls: readonly Call[], steps: readonly Step[]): Lane[] {
  const upstream = calls.filter(({ from, to }) => from !== edge.from && (to !== edge.to || edge.from === edge.to));
  const ids = new Set([
    ...upstream.map(({ from }) => from),
    ...upstream.flatMap(({ from, to }) => (from === OUTSIDE ? to : [])),
    ...calls.map(({ from }) => from),
    edge.from,
    edge.to,
    ...steps.flatMap(lanesOf),
  ]);
  return [...ids].map((id) => ({ id, title: id, kind: id.startsWith('(') ? 'client' : 'node' }));
}

/** The request, and how it ended or that it had not ended by `atMs`. */
function callSteps(call: Call, atMs: number, isCalleeView: boolean, t: TranslateSequence): Step[] {
  const { from, to, name, outcome, status, isCut } = call;
  const values = { from, to, name, time: formatRoundedMs(atMs - call.atMs) };
  const request: Step = {
    kind: 'arrow',
    from,
    to,
    style: 'plain',
    atMs: call.atMs,
    label: name,
    title: t(TEXTS.call, values),
  };
  const reply = (style: ArrowStyle, label: string, title: Text): Step[] => [
    request,
    { kind: 'arrow', from: to, to: from, style, atMs, label, title: t(title, values) },
  ];
  const wait = (label: Text, title: Text): Step[] => [
    request,
    { kind: 'wait', lane: from, atMs, label: t(label), title: t(title, values) },
  ];
  if (isCut) return reply('unknown', t(TEXTS.dropped), TEXTS.cut);
  if (isCalleeView && outcome === 'reset') return reply('failure', t(TEXTS.reset), TEXTS.unserved);
  switch (outcome) {
    case 'sent':
      return [request];
    case 'answered':
      return reply('success', String(status ?? t('sequence.operation.response')), TEXTS.response);
    case 'error':
      return reply('failure', String(status ?? t(TEXTS.failure)), TEXTS.response);
    case 'reset':
    case 'refused':
      return reply('failure', t(TEXTS[outcome]), TEXTS.failed);
    case 'gave-up':
      return wait(TEXTS.gaveUp, TEXTS.closed);
    case 'unanswered':
    case 'waiting':
      return wait(TEXTS.waiting, TEXTS.waits);
  }
}

function processStep(step: Exclude<EvidenceStep, Call>, t: TranslateSequence): Step {
  const { service, atMs } = step;
  const [label, title] =
    step.type === 'signal'
      ? [t(TEXTS.stop), TEXTS.signal]
      : [t(TEXTS.exit, { code: step.exitCode ?? '' }), TEXTS.exited];
  return { kind: 'note', lane: service, tone: 'plain', atMs, label: label.trim(), title: t(title, { service }) };
}
