/** Converts the timestamps in a tap's messages from the engine's clock to the panel's. */
import type { TapFlow, TapLesson, TapReport, TapRequestLine, TapRequests } from '#protocol/tap.ts';
import type { EngineTime } from '../../shared/engine/engine-time.ts';

export function reportInPanelTime(report: TapReport, time: EngineTime): TapReport {
  // A request in flight is reported repeatedly, and identified by its start.
  for (const { outcome, each } of report.requests ?? [])
    if (outcome === 'waiting') for (const [, startUs] of each) time.pin(startUs / 1_000);
  if (!time.hasDiffered) return report;
  const convertFlow = (flow: TapFlow): TapFlow =>
    flow.beat === null || typeof flow.beat === 'string'
      ? flow
      : { ...flow, beat: { ...flow.beat, lastSeenMs: time.toPanel(flow.beat.lastSeenMs) } };
  const convertGroup = (group: TapRequests): TapRequests => ({
    ...group,
    each: group.each.map((line) => convertLine(line, time)),
  });
  return {
    ...report,
    atMs: time.toPanel(report.atMs),
    flows: report.flows.map(convertFlow),
    ...(report.requests && { requests: report.requests.map(convertGroup) }),
  };
}

export const lessonInPanelTime = (lesson: TapLesson, time: EngineTime): TapLesson =>
  'problem' in lesson
    ? lesson
    : { ...lesson, startUs: toPanelUs(lesson.startUs, time), endUs: toPanelUs(lesson.endUs, time) };

/** Each instant is converted by itself, so that a step of the engine's clock does not count as part of a request. */
function convertLine(line: TapRequestLine, time: EngineTime): TapRequestLine {
  const [callerPort, engineUs, sentAfterUs, responseAfterUs, endedAfterUs, ...rest] = line;
  const startUs = toPanelUs(engineUs, time);
  const after = (afterUs: number): number => Math.max(0, toPanelUs(engineUs + afterUs, time) - startUs);
  return [
    callerPort,
    startUs,
    after(sentAfterUs),
    responseAfterUs === null ? null : after(responseAfterUs),
    endedAfterUs === null ? null : after(endedAfterUs),
    ...rest,
  ];
}

/** Adds whole milliseconds, because requests that share a packet differ by exactly 1 µs. */
const toPanelUs = (engineUs: number, time: EngineTime): number =>
  engineUs + Math.round(time.toPanel(engineUs / 1_000) - engineUs / 1_000) * 1_000;
