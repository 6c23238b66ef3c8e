/** Publishers and subscribers on a broker, with one defect each or none. */
import { ALL, row, type Case, type Pace } from './cases.testing.ts';
import type { ProjectModel, ServiceModel, Step, Subscription } from './model.testing.ts';

type Changes = {
  publish?: Partial<Step>;
  api?: ServiceModel;
  subscription?: Partial<Subscription>;
  mailer?: ServiceModel;
};

/** An API that announces each order on RabbitMQ, and a mailer that subscribes to those messages. */
const orders =
  ({ publish, api, subscription, mailer }: Changes = {}) =>
  ({ everyMs, workMs, timeoutMs }: Pace): ProjectModel => {
    const announce: Step = { to: 'broker', command: 'publish orders', publish: 'confirmed', timeoutMs, ...publish };
    return {
      services: {
        api: { workMs, routes: { 'GET /orders/new': [announce] }, ...api },
        mailer: { subscription: { to: 'broker', command: 'consume orders', ...subscription }, ...mailer },
        broker: { protocol: 'amqp' },
      },
      requests: [{ to: 'api', command: 'GET /orders/new', everyMs }],
    };
  };

/** A sensor that publishes its readings on MQTT without acknowledgement, and a display that subscribes to them. */
const readings =
  (api: ServiceModel = {}, subscription: Partial<Subscription> = {}) =>
  ({ everyMs, timeoutMs }: Pace): ProjectModel => ({
    services: {
      api: {
        jobs: [{ everyMs, steps: [{ to: 'broker', command: 'PUBLISH readings', publish: 'one-way', timeoutMs }] }],
        ...api,
      },
      display: { subscription: { to: 'broker', command: 'SUBSCRIBE', ...subscription } },
      broker: { protocol: 'mqtt' },
    },
    requests: [],
  });

/** A worker that listens for PostgreSQL's notifications. Its only query is a prepared ping. */
const notifications =
  (onLoss: NonNullable<Subscription['onLoss']>) =>
  ({ everyMs, workMs, timeoutMs }: Pace): ProjectModel => ({
    services: {
      api: { workMs, routes: { 'GET /ring': [{ to: 'db', command: 'NOTIFY', publish: 'confirmed', timeoutMs }] } },
      listener: {
        subscription: { to: 'db', command: 'LISTEN', onLoss },
        jobs: [{ everyMs: 1_000, steps: [{ to: 'db', command: 'SELECT', isPrepared: true, timeoutMs }] }],
      },
      db: { protocol: 'postgres' },
    },
    requests: [{ to: 'api', command: 'GET /ring', everyMs }],
  });

export const MESSAGE_DEFECTS: Case[] = [
  row(
    'reconnects without subscribing again',
    'refused',
    'no-recovery',
    orders({ subscription: { onLoss: 'reconnects' } }),
  ),
  row('does so after a restart', 'restarted', 'no-recovery', readings({}, { onLoss: 'reconnects' })),
  row('does so, and goes on pinging', 'refused', 'no-recovery', notifications('reconnects')),
  row('does not reconnect as a subscriber', 'refused', 'no-recovery', readings({}, { onLoss: 'idles' })),
  row(
    'gives up reconnecting after 25 s',
    'refused',
    'no-recovery',
    readings({}, { backoffsMs: Array.from({ length: 12 }, () => 2_000) }),
  ),
  row('exits as a subscriber', 'restarted', 'caller-ends', orders({ subscription: { onLoss: 'exits' } })),
  row('stops publishing', 'refused', 'no-recovery', readings({ givesUpAfter: 3 })),
  row('waits for a confirmation for ever', 'hung', 'no-timeout', orders({ publish: { timeoutMs: Infinity } })),
];

export const MESSAGE_CONTROLS: Case[] = [
  row('publishes with confirmations, to a subscriber', ALL, '', orders()),
  row('publishes one way, to a subscriber', ALL, '', readings()),
  row(
    'has backed off to 50 s when the outage ends',
    'refused',
    '',
    readings({}, { backoffsMs: [8_000, 20_000, 50_000] }),
  ),
  row('listens, and pings with a prepared statement', 'refused restarted', '', notifications('resubscribes')),
  row(
    'exits as a subscriber, and is restarted',
    'refused restarted',
    '',
    orders({ subscription: { onLoss: 'exits' }, mailer: { restart: 'always' } }),
  ),
];
