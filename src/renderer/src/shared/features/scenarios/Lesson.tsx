/**
 * Shows a scenario as a lesson: a question whose answer the user predicts, a Run button, the results and an
 * explanation. Also has a full-screen presentation mode.
 */
import { ActionIcon, Button, Group, Modal, Progress, Radio } from '@mantine/core';
import { useState } from 'react';
import { IconCircleCheck, IconMinus } from 'virtual:icons';
import { figuresOf, lessonHtml, resultSentence, lessonTextIn } from '#core/shared/scenario/lesson-result.ts';
import { describeCoverage } from '#core/shared/scenario/result-text.ts';
import type { ScenarioResult } from '#core/shared/scenario/scenario-result.ts';
import type { Lesson, Lesson as LessonOf } from '#core/shared/scenario/lesson-schema.ts';
import { expectsNothing, isProject, type Scenario } from '#core/shared/scenario/scenario-schema.ts';
import { violationSequence } from '#core/shared/sequence/violation-sequence.ts';
import { StopTest } from '../../parts/RunningTest.tsx';
import { t } from '../../messages/i18n.ts';
import { fireAndForget } from '../../event-handlers.ts';
import '../../print-html.css';
import { saveFile } from '../../save-file.ts';
import { REPEATABLE } from '../../second-click.ts';
import { useSettings } from '../../stores/settings-store.ts';
import { TextBox } from '../../ui/fields.tsx';
import { Dialog, Section } from '../../ui/layout.tsx';
import { SequenceDiagram } from '../sequence/SequenceDiagram.tsx';
import { Graph } from '../topology/Graph.tsx';
import { describeExpected, describeActual, describeValue, metricSentence } from './describe-scenario.ts';
import { duplicate } from './own-scenarios.ts';
import {
  isRelativePath,
  nameIn,
  predict,
  scenariosStore,
  setFolder,
  showAnswer,
  startScenario,
  usePredicted,
  useRunOf,
  useScenarios,
  vote,
  type ShownScenario,
} from './scenarios-store.ts';
import styles from './scenarios.module.css';

export function Lesson({ shown }: { shown: ShownScenario }) {
  const { language } = useSettings();
  const { scenario } = shown;
  if (scenario === null) return null;
  const { lesson } = scenario;
  return (
    <Section title={nameIn(scenario, language)} aside={<TextActions shown={shown} />}>
      <div className="stack pad">
        {lesson ? <Question id={shown.id} lesson={lesson} /> : scenario.about && <p>{scenario.about}</p>}
        <Answer id={shown.id} lesson={lesson ?? null} />
        {shown.path === null && <FolderInput id={shown.id} scenario={scenario} />}
        {expectsNothing(scenario) && <p className="hint">{t('scenario.no-expectation')}</p>}
        <RunButtons shown={shown} />
      </div>
    </Section>
  );
}

function TextActions({ shown }: { shown: ShownScenario }) {
  const isOwn = shown.origin === 'own';
  return (
    <span className="row">
      <Button variant="subtle" onClick={() => scenariosStore.setState({ isPresenting: true })}>
        {t('scenario.present')}
      </Button>
      <Button variant="subtle" onClick={() => scenariosStore.setState({ isEditing: true })}>
        {t(isOwn ? 'scenario.edit' : 'scenario.text-of')}
      </Button>
      {!isOwn && (
        <Button variant="subtle" onClick={() => fireAndForget(duplicate(shown))}>
          {t('scenario.duplicate')}
        </Button>
      )}
    </span>
  );
}

function Question({ id, lesson }: { id: string; lesson: LessonOf }) {
  const { language } = useSettings();
  const { predict: question, choices } = lessonTextIn(lesson, language);
  const prediction = useScenarios(({ predictions }) => predictions[id] ?? null);
  const { isAnswered } = useRunOf(id);
  return (
    <Radio.Group
      label={question}
      value={prediction === null ? null : String(prediction)}
      onChange={(value) => !isAnswered && predict(id, Number(value))}
    >
      <div className="stack pad">
        {choices.map((choice, index) => (
          <Radio key={choice} value={String(index + 1)} label={choice} />
        ))}
      </div>
    </Radio.Group>
  );
}

/**
 * Shows the results of a run and the lesson's correct answer. If the run did not pass, a lesson hides both until the
 * user asks for them.
 */
function Answer({ id, lesson }: { id: string; lesson: LessonOf | null }) {
  const { language } = useSettings();
  const prediction = usePredicted(id);
  const { how, result, isAnswered } = useRunOf(id);
  if (how === 'none') return null;
  if (lesson === null) return result === null ? null : <Findings result={result} template={undefined} />;
  if (!isAnswered)
    return (
      <div className="row" role="status">
        <strong>{t(how === 'not-run' ? 'scenario.not-run' : 'scenario.not-shown')}</strong>
        {how === 'not-shown' && <Button onClick={() => showAnswer(id)}>{t('scenario.show-answer')}</Button>}
      </div>
    );
  const texts = lessonTextIn(lesson, language);
  const answer = texts.choices[lesson.answer - 1] ?? '';
  const isGraded = prediction !== null && how === 'shown';
  const grade = prediction === lesson.answer ? 'right' : 'wrong';
  const key = isGraded ? grade : 'answer';
  return (
    <div role="status">
      {result !== null && <Findings result={result} template={texts.result} />}
      <strong>{t(`scenario.${key}`, { answer })}</strong>
      <p>{texts.explain}</p>
    </div>
  );
}

/** Asks the user for the folder of the scenario file, which is needed to resolve a relative project path. */
function FolderInput({ id, scenario: { open } }: { id: string; scenario: Scenario }) {
  const folder = useScenarios(({ folders }) => folders[id] ?? '');
  if (!isProject(open) || !isRelativePath(open.project)) return null;
  return (
    <TextBox
      label={t('scenario.folder')}
      description={t('scenario.folder-hint', { project: open.project })}
      value={folder}
      onChange={(text) => setFolder(id, text)}
    />
  );
}

function RunButtons({ shown }: { shown: ShownScenario }) {
  const isRunning = useScenarios(({ state }) => state !== null && state.phase !== 'over');
  const { how } = useRunOf(shown.id);
  return (
    <div className="row">
      {isRunning ? (
        <StopTest test="scenarios" />
      ) : (
        <Button variant="filled" onClick={() => fireAndForget(startScenario(shown))}>
          {t('scenario.run')}
        </Button>
      )}
      {!isRunning && how !== 'none' && how !== 'not-run' && <SaveResult shown={shown} />}
    </div>
  );
}

/** Button and dialog that save or print a result sheet with the student's name, prediction and results. */
function SaveResult({ shown }: { shown: ShownScenario }) {
  const [isOpen, setOpen] = useState(false);
  const [student, setStudentName] = useState('');
  const makeSheet = useSheet(shown);
  const stem = [student, shown.id.replace(/\.ya?ml$/, '')].filter(Boolean).join(' ');
  const file = `${stem.replace(/[^\p{L}\p{N}.-]+/gu, '-')}.html`;
  return (
    <>
      <Button onClick={() => setOpen(true)}>{t('scenario.keep-result')}</Button>
      <Dialog opened={isOpen} onClose={() => setOpen(false)} title={t('scenario.keep-result')}>
        <TextBox data-autofocus label={t('scenario.your-name')} value={student} onChange={setStudentName} />
        <Group mt="lg" gap="sm" justify="flex-end">
          <Button onClick={() => setOpen(false)}>{t('action.close')}</Button>
          <Button onClick={() => printHtml(makeSheet(student).body)}>{t('scenario.print')}</Button>
          <Button
            variant="filled"
            onClick={() => saveFile(file, new Blob([makeSheet(student).page], { type: 'text/html' }))}
          >
            {t('scenario.save-file')}
          </Button>
        </Group>
      </Dialog>
    </>
  );
}

/** Returns a function that renders a student's sheet for the last run as HTML: `page` to save, `body` to print. */
function useSheet({ id, scenario }: ShownScenario): (student: string) => { page: string; body: string } {
  const { language } = useSettings();
  const prediction = usePredicted(id);
  const { result, isAnswered } = useRunOf(id);
  return (student) => {
    const texts = scenario?.lesson ? lessonTextIn(scenario.lesson, language) : null;
    const predicted = prediction === null ? null : (texts?.choices[prediction - 1] ?? null);
    return lessonHtml({
      title: texts?.name ?? scenario?.name ?? id,
      person: student,
      when: new Date(result?.startedAtMs ?? Date.now()).toLocaleString(language),
      question: texts?.predict ?? null,
      facts: predicted === null ? [] : [[t('scenario.predicted'), predicted]],
      findings: result === null ? [] : [...findingsOf(result, texts?.result), describeCoverage(result.coverage, t)],
      explanation: isAnswered ? (texts?.explain ?? null) : null,
      head: [t('scenario.expected'), t('scenario.found'), t('scenario.verdict-column')],
      rows: (result?.judged ?? []).map((item) => [
        describeExpected(item.expected),
        describeActual(item),
        t(`scenario.verdict.${item.verdict}`),
      ]),
    });
  };
}

/**
 * Shows a run's results as text. Fills in the lesson's result template if possible, and otherwise writes one sentence
 * per metric.
 */
function Findings({ result, template }: { result: ScenarioResult; template: string | undefined }) {
  const sentences = findingsOf(result, template);
  if (sentences.length === 0) return null;
  return (
    <div className={styles['findings']}>
      {sentences.map((sentence) => (
        <p key={sentence}>{sentence}</p>
      ))}
    </div>
  );
}

function findingsOf({ judged }: ScenarioResult, template: string | undefined): string[] {
  const fromTemplate = template === undefined ? null : resultSentence(template, judged, describeValue);
  return fromTemplate === null ? figuresOf(judged).flatMap((item) => metricSentence(item) ?? []) : [fromTemplate];
}

const exitSlides = (): void => scenariosStore.setState({ isPresenting: false });

/**
 * Full-screen classroom mode. Shows the question and the class's votes, then the live graph during the run, and finally
 * the answer when the presenter reveals it.
 */
export function Presentation() {
  const chosen = useScenarios(({ listed, chosen: id }) => listed.find((item) => item.id === id) ?? null);
  const isPresenting = useScenarios((scenarios) => scenarios.isPresenting);
  return (
    <Modal
      fullScreen
      opened={isPresenting && (chosen?.scenario ?? null) !== null}
      onClose={exitSlides}
      withCloseButton={false}
      attributes={{ content: { 'aria-label': t('scenario.present') } }}
      classNames={{ inner: styles['slides'] ?? '' }}
      transitionProps={{ duration: 0 }}
    >
      {chosen !== null && <Slide shown={chosen} />}
    </Modal>
  );
}

function Slide({ shown }: { shown: ShownScenario }) {
  const { language } = useSettings();
  const phase = useScenarios(({ state }) => (state?.file === shown.id ? state.phase : 'over'));
  const { scenario } = shown;
  if (scenario === null) return null;
  const { lesson, about } = scenario;
  return (
    <article className={styles['slide']}>
      <header className="row between">
        <h1>{nameIn(scenario, language)}</h1>
        <Button variant="subtle" onClick={exitSlides}>
          {t('scenario.present-end')}
        </Button>
      </header>
      {phase === 'running' ? (
        <div className={styles['stage']}>
          <Graph stale={false} hasControls={false} />
        </div>
      ) : (
        <div className="stack scroll">
          {lesson ? <Votes id={shown.id} lesson={lesson} /> : <p>{about}</p>}
          <Reveal shown={shown} />
        </div>
      )}
      <footer className="row">
        {phase === 'over' ? (
          <Button variant="filled" size="lg" onClick={() => fireAndForget(startScenario(shown))}>
            {t('scenario.run')}
          </Button>
        ) : (
          <>
            <StopTest test="scenarios" size="lg" />
            <span role="status">{t(`scenario.${phase}`)}</span>
          </>
        )}
      </footer>
    </article>
  );
}

function Votes({ id, lesson }: { id: string; lesson: Lesson }) {
  const { language } = useSettings();
  const votes = useScenarios((scenarios) => scenarios.votes[id]) ?? [];
  const isRevealed = useScenarios(({ answered }) => answered.has(id));
  const { predict: question, choices } = lessonTextIn(lesson, language);
  const votesMax = Math.max(1, ...votes);
  return (
    <section className="stack">
      <p>{question}</p>
      <ol className={`stack choices ${styles['votes']}`} {...REPEATABLE} aria-label={t('scenario.vote')}>
        {choices.map((choice, index) => {
          const count = votes[index] ?? 0;
          const isRight = index + 1 === lesson.answer;
          return (
            <li key={choice} data-right={isRevealed ? isRight : undefined}>
              <button type="button" onClick={() => vote(id, index + 1, 1)}>
                <span className="row">
                  {isRevealed && isRight && (
                    <IconCircleCheck size={28} role="img" aria-label={t('scenario.right-choice')} />
                  )}
                  {choice}
                </span>
                <span>{t('scenario.votes', { count })}</span>
                <Progress
                  className="full"
                  aria-hidden
                  color={!isRevealed ? 'accent' : isRight ? 'var(--ok)' : 'var(--line-strong)'}
                  value={(100 * count) / votesMax}
                />
              </button>
              <ActionIcon
                size="lg"
                disabled={count === 0}
                aria-label={t('scenario.vote-less', { choice })}
                onClick={() => vote(id, index + 1, -1)}
              >
                <IconMinus />
              </ActionIcon>
            </li>
          );
        })}
      </ol>
      {!isRevealed && <p className="dim">{t('scenario.vote')}</p>}
    </section>
  );
}

/**
 * Layout width of diagrams in presentation mode. It is narrow, so that the slide scales the diagram up for readability
 * on a projector.
 */
const SLIDE_DIAGRAM_WIDTH = 1_000;

/** Shows the results and explanation once the presenter asks for them, so that the class can vote first. */
function Reveal({ shown: { id, scenario } }: { shown: ShownScenario }) {
  const { language } = useSettings();
  const { how, result } = useRunOf(id);
  const isRevealed = useScenarios(({ answered }) => answered.has(id));
  if (how === 'not-run') return <p role="status">{t('scenario.not-run')}</p>;
  if (result === null) return null;
  const texts = scenario?.lesson ? lessonTextIn(scenario.lesson, language) : null;
  if (!isRevealed)
    return (
      <p role="status">
        {t('scenario.hidden')}{' '}
        <Button size="lg" onClick={() => showAnswer(id)}>
          {t('scenario.show-answer')}
        </Button>
      </p>
    );
  return (
    <div role="status">
      <Findings result={result} template={texts?.result} />
      {texts !== null && <p>{texts.explain}</p>}
      {result.guarantees.map(
        ({ name, violation }, index) =>
          violation !== null && (
            <SequenceDiagram
              key={index}
              sequence={violationSequence(name, violation, result, t)}
              layoutWidthMax={SLIDE_DIAGRAM_WIDTH}
            />
          ),
      )}
    </div>
  );
}

function printHtml(html: string): void {
  const sheet = document.createElement('div');
  sheet.className = 'print-sheet';
  sheet.innerHTML = html;
  document.body.append(sheet);
  globalThis.addEventListener('afterprint', () => sheet.remove(), { once: true });
  globalThis.print();
}
