/** Dialog that sends one request to the open project and shows its trace. */
import { Button, Autocomplete, Select } from '@mantine/core';
import { useState } from 'react';
import { parseHeaders } from '#core/shared/load/plan-text.ts';
import { withErrorNotice } from '../actions.ts';
import { getClient } from '../bridge.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget, onFormSubmit } from '../event-handlers.ts';
import { useCluster } from '../stores/cluster-store.ts';
import { selectTrace } from '../stores/selection-store.ts';
import { TextArea } from '../ui/fields.tsx';
import { Dialog } from '../ui/layout.tsx';

const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];

export function SendRequest() {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button title={t('send.hint')} onClick={() => setOpen(true)}>
        {t('send.title')}
      </Button>
      <Dialog opened={isOpen} onClose={() => setOpen(false)} title={t('send.title')} size={480} keepMounted>
        <SendForm onSent={() => setOpen(false)} />
      </Dialog>
    </>
  );
}

function SendForm({ onSent }: { onSent: () => void }) {
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const addresses = nodes.flatMap(({ node, service }) =>
    (service?.ports ?? []).flatMap(({ protocol, container }) => (protocol === 'tcp' ? `${node}:${container}/` : [])),
  );
  const [typed, setTyped] = useState<string | null>(null);
  const address = typed ?? addresses[0] ?? '';
  const [method, setMethod] = useState('GET');
  const [headers, setHeaders] = useState('');
  const [body, setBody] = useState('');
  const [isBusy, setBusy] = useState(false);
  const send = async (): Promise<void> => {
    setBusy(true);
    const sent = await withErrorNotice(() =>
      getClient().call('requests.send', {
        address,
        method,
        headers: parseHeaders(headers),
        body: body === '' || method === 'GET' ? null : body,
      }),
    );
    setBusy(false);
    if (sent === undefined) return;
    selectTrace(sent.trace);
    onSent();
  };
  return (
    <form className="stack" onSubmit={onFormSubmit(() => fireAndForget(send()))}>
      <div className="row bottom">
        <Select
          label={t('load.method')}
          data={METHODS}
          value={method}
          onChange={(value) => value && setMethod(value)}
          w={100}
        />
        <Autocomplete
          label={t('send.address')}
          data={[...new Set(addresses)]}
          value={address}
          onChange={setTyped}
          openOnFocus={false}
          spellCheck={false}
          flex={1}
        />
      </div>
      {method !== 'GET' && <TextArea label={t('load.body')} value={body} onChange={setBody} />}
      <TextArea label={t('load.headers')} placeholder="Accept: text/html" value={headers} onChange={setHeaders} />
      <p className="dim">{t('send.text')}</p>
      <Button type="submit" variant="filled" loading={isBusy} disabled={address.trim() === ''}>
        {t('send.send')}
      </Button>
    </form>
  );
}
