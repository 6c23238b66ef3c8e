/** What counts as inside a project. A container in its networks that Compose did not create is a node, but outside. */
import type { ProjectSession } from '../project/project-session.ts';

export const membersOf = ({ containers }: ProjectSession): ProjectSession['containers'] =>
  containers.filter(({ container }) => container.facts.service !== '');

export const insideAddresses = (session: ProjectSession): string[] =>
  session.taps.addressesOf(membersOf(session).map(({ node }) => node));
