/** Shows why a failover test did not start. If the user can resolve it, asks for consent or for credentials. */
import { Button, Group, PasswordInput } from '@mantine/core';
import { useState } from 'react';
import type { FailoverStart } from '#contract/failover-schema.ts';
import type { ErrorBody } from '#protocol/errors.ts';
import { SENTINEL } from '#core/compose/failover/store.ts';
import { fireAndForget, onFormSubmit } from '../../shared/event-handlers.ts';
import { describeReported } from '../../shared/messages/describe-error.ts';
import { t } from '../messages/i18n.ts';
import { TextBox } from '../../shared/ui/fields.tsx';
import { Dialog } from '../../shared/ui/layout.tsx';
import { dismissQuestion, startFailover, useFailover } from './failover-store.ts';

export function StartQuestion({ failure }: { failure: ErrorBody }) {
  // The start request to resend with the user's input. Null if the prompt was dismissed or another window started the
  // test.
  const request = useFailover((failover) => failover.request);
  const { what, todo } = describeReported(failure);
  if (failure.code === 'consent-required')
    return request === null ? null : <ConsentDialog request={request} warning={what} />;
  if (failure.code === 'store-login-failed' && request !== null)
    return <LoginDialog request={request} error={what} isSentinel={failure.details?.['product'] === SENTINEL} />;
  return (
    <div className="alert" role="alert">
      <strong>{what}</strong> {todo}
    </div>
  );
}

/** Asks for consent to a test that puts data at risk. Cancel has the initial focus, so that pressing Enter is safe. */
function ConsentDialog({ request, warning }: { request: FailoverStart; warning: string }) {
  return (
    <Dialog opened onClose={dismissQuestion} title={t('failover.consent.title')} size={520}>
      <p>{warning}</p>
      <p>{t('failover.consent.text')}</p>
      <Group mt="lg" gap="sm" justify="flex-end">
        <Button data-autofocus onClick={dismissQuestion}>
          {t('action.cancel')}
        </Button>
        <Button
          color="red"
          variant="outline"
          onClick={() => fireAndForget(startFailover({ ...request, acceptsDataLoss: true }))}
        >
          {t('failover.consent.accept')}
        </Button>
      </Group>
    </Dialog>
  );
}

/** Asks for the login of the servers that `error` names, and keeps the other login that the request already has. */
function LoginDialog({ request, error, isSentinel }: { request: FailoverStart; error: string; isSentinel: boolean }) {
  const [user, setUser] = useState((isSentinel ? request.sentinelUser : request.user) ?? '');
  const [password, setPassword] = useState('');
  const name = user.trim() || undefined;
  const login = isSentinel ? { sentinelUser: name, sentinelPassword: password } : { user: name, password };
  const retry = (): void => fireAndForget(startFailover({ ...request, ...login }));
  return (
    <Dialog opened onClose={dismissQuestion} title={t('failover.login.title')} size={460}>
      <form className="stack" onSubmit={onFormSubmit(retry)}>
        <p>{error}</p>
        <TextBox label={t('failover.login.user')} value={user} onChange={setUser} />
        <PasswordInput
          data-autofocus
          autoComplete="off"
          label={t('failover.login.password')}
          description={t('failover.login.hint')}
          value={password}
          onChange={(event) => setPassword(event.currentTarget.value)}
        />
        <Group mt="sm" gap="sm" justify="flex-end">
          <Button onClick={dismissQuestion}>{t('action.cancel')}</Button>
          <Button type="submit" variant="filled" disabled={password === ''}>
            {t('failover.start')}
          </Button>
        </Group>
      </form>
    </Dialog>
  );
}
