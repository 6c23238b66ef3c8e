// Orrery's default pool lies in the ephemeral range, and all test processes would share it.
import { POOL_PORTS } from '#containers/shared/free-port.testing.ts';

process.env['ORRERY_PORTS'] = POOL_PORTS;
