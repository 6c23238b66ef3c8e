/** Scenario editor. Validates the YAML as the user types, and lists the keys that are allowed at the cursor. */
import { Button } from '@mantine/core';
import { useMemo, useRef, useState, type KeyboardEvent } from 'react';
import { helpAt } from '#core/shared/scenario/schema-help.ts';
import { expectsNothing } from '#core/shared/scenario/scenario-schema.ts';
import { t } from '../../messages/i18n.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { saveFile } from '../../save-file.ts';
import { TextArea } from '../../ui/fields.tsx';
import { Section } from '../../ui/layout.tsx';
import styles from './scenarios.module.css';
import { change, duplicate, remove } from './own-scenarios.ts';
import { scenariosStore, type ShownScenario } from './scenarios-store.ts';

export function Editor({ shown }: { shown: ShownScenario }) {
  const { id, text, origin, problem } = shown;
  // Only scenarios that were written in this editor can be changed. Built-in ones and opened files are read-only.
  const isOwn = origin === 'own';
  const textarea = useRef<HTMLTextAreaElement>(null);
  const [cursor, setCursor] = useState(0);
  return (
    <Section
      title={id}
      fill
      aside={
        <span className="row">
          {isOwn ? (
            <Button variant="subtle" color="red" onClick={() => fireAndForget(remove(shown))}>
              {t('scenario.remove')}
            </Button>
          ) : (
            <Button variant="subtle" onClick={() => fireAndForget(duplicate(shown))}>
              {t('scenario.duplicate')}
            </Button>
          )}
          <Button variant="subtle" onClick={() => saveFile(id, new Blob([text], { type: 'application/yaml' }))}>
            {t('scenario.save-file')}
          </Button>
          <Button disabled={problem !== null} onClick={() => scenariosStore.setState({ isEditing: false })}>
            {t('scenario.done')}
          </Button>
        </span>
      }
    >
      <div className="split pad scroll">
        <div className="stack">
          <TextArea
            ref={textarea}
            aria-label={t('scenario.text-of')}
            classNames={{ input: styles['code'] ?? '' }}
            minRows={16}
            readOnly={!isOwn}
            spellCheck={false}
            value={text}
            onChange={(text) => fireAndForget(change(shown, text))}
            onSelect={(event) => setCursor(event.currentTarget.selectionStart)}
            onKeyDown={keepIndent}
          />
          <p role="status" className={problem === null ? 'hint' : 'outcome'} data-tone="error">
            {problem ?? t(isOwn ? 'scenario.readable' : 'scenario.read-only')}
          </p>
          {shown.scenario !== null && expectsNothing(shown.scenario) && (
            <p className="hint">{t('scenario.no-expectation')}</p>
          )}
        </div>
        {isOwn && <Help text={text} cursor={cursor} insert={(key) => insertAt(textarea.current, `${key}: `)} />}
      </div>
    </Section>
  );
}

function Help({ text, cursor, insert }: { text: string; cursor: number; insert(key: string): void }) {
  const { path, about, keys } = useMemo(() => helpAt(text, cursor), [text, cursor]);
  return (
    <section className={`stack small ${styles['help']}`} aria-label={t('scenario.possible')}>
      <h3>{path.length === 0 ? t('scenario.possible') : t('scenario.possible-in', { path: path.join(' › ') })}</h3>
      {about !== '' && <p className="dim">{about}</p>}
      <ul className="stack">
        {keys.map(({ name, about: description, values, defaultValue: fallback }) => (
          <li key={name}>
            <button type="button" className="mono" onClick={() => insert(name)}>
              {name}
            </button>
            <span>
              {[description, values.join(' | '), fallback === null ? '' : t('scenario.default', { value: fallback })]
                .filter(Boolean)
                .join(' ')}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Inserts text at the cursor through `execCommand`, so that the browser's undo history includes it. */
function insertAt(textarea: HTMLTextAreaElement | null, text: string): void {
  textarea?.focus();
  document.execCommand('insertText', false, text);
}

/** Auto-indents on Enter: keeps the current line's indentation, and adds a level after a trailing colon. */
function keepIndent(event: KeyboardEvent<HTMLTextAreaElement>): void {
  const { value, selectionStart, readOnly } = event.currentTarget;
  if (event.key !== 'Enter' || readOnly || event.nativeEvent.isComposing) return;
  const line = value.slice(0, selectionStart).split('\n').at(-1) ?? '';
  const indent = (/^[\s-]*/.exec(line)?.[0] ?? '').replace(/-/g, ' ');
  event.preventDefault();
  insertAt(event.currentTarget, `\n${indent}${/:\s*$/.test(line) ? '  ' : ''}`);
}
