import { dockerEngineCases } from './docker-engine.cases.ts';

dockerEngineCases('Podman', process.env['ORRERY_TEST_PODMAN']);
