/** A shell command that wraps only between words, since a break inside a flag such as `-d` invites typos. */
import { Fragment } from 'react';

export function CommandText({ text }: { text: string }) {
  return text.split(' ').map((word, at) => (
    <Fragment key={at}>
      {at > 0 && ' '}
      <span style={{ display: 'inline-block', maxWidth: '100%', overflowWrap: 'anywhere' }}>{word}</span>
    </Fragment>
  ));
}
