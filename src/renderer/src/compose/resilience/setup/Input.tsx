import type { TextareaProps } from '@mantine/core';
import { useEffect, useRef } from 'react';
import { TextArea } from '../../../shared/ui/fields.tsx';
import { checkInput, inputText, setInput, useResilience, type InputName } from '../resilience-store.ts';
import styles from './setup.module.css';

/** One of the text inputs of the next run, with its error. */
export function Input({ name, ...props }: TextareaProps & { name: InputName }) {
  const value = useResilience((resilience) => inputText(resilience, name));
  const error = useResilience(({ errors }) => errors[name]);
  const wrapper = useRef<HTMLDivElement>(null);
  // The button that caused the error may be far away.
  useEffect(() => {
    if (error !== undefined) wrapper.current?.scrollIntoView({ block: 'nearest' });
  }, [error]);
  return (
    <div ref={wrapper}>
      <TextArea
        {...props}
        classNames={{ input: styles['requests'] ?? '', error: styles['error'] ?? '' }}
        maxRows={4}
        spellCheck={false}
        autoComplete="off"
        value={value}
        error={error}
        onChange={(text) => setInput(name, text)}
        onBlur={() => checkInput(name)}
      />
    </div>
  );
}
