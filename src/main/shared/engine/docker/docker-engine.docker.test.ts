import { dockerEngineCases } from './docker-engine.cases.ts';

dockerEngineCases('Docker');
