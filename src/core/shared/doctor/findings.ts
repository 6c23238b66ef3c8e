/**
 * The results of `orrery doctor` and of the checks of additional hosts: their messages (in English, French and
 * Spanish), suggested fixes and overall verdict.
 */
import { translator, type Message, type Text } from '../texts.ts';
import { kubernetesFindings } from './kubernetes-findings.ts';

export const findingTexts = {
  ...kubernetesFindings,
  /** Verbatim text from the runtime or the operating system. */
  'finding.said': ['{text}', '{text}', '{text}'],
  'finding.no-engine': ['no runtime is available', 'aucun runtime disponible', 'no hay ningún runtime disponible'],
  'finding.timeout': [
    'the check did not finish within {seconds} s',
    'la vérification ne s’est pas terminée en {seconds} s',
    'la comprobación no terminó en {seconds} s',
  ],
  'finding.cancelled': ['the check was cancelled', 'la vérification a été annulée', 'la comprobación se canceló'],
  'finding.summary': [
    '{passed} of {total} checks passed; {failed} failed, {inconclusive} inconclusive',
    'Vérifications réussies : {passed} sur {total} ; en échec : {failed}, non concluantes : {inconclusive}',
    'Comprobaciones superadas: {passed} de {total}; fallidas: {failed}, no concluyentes: {inconclusive}',
  ],
  'finding.clock.unread': ['it could not be read', 'elle n’a pas pu être lue', 'no se pudo leer'],
  'finding.free': ['{free} free', '{free} libres', '{free} libres'],
  'finding.network-faults.supported': [
    'the kernel has a packet queue',
    'le noyau a une file de paquets',
    'el kernel tiene una cola de paquetes',
  ],
  'finding.network-faults.no-docker': [
    'not checked: Compose projects need Docker',
    'non vérifié : les projets Compose ont besoin de Docker',
    'sin comprobar: los proyectos Compose necesitan Docker',
  ],
  'finding.network-faults.no-image': [
    'not checked: the first start builds the image',
    'non vérifié : le premier démarrage construit l’image',
    'sin comprobar: el primer inicio construye la imagen',
  ],
  'finding.network-faults.fix': [
    'Network faults on Compose projects need nf_tables and either nft_queue or xt_NFQUEUE. Update Docker Desktop or WSL, or load one of these kernel modules.',
    'Les pannes réseau des projets Compose nécessitent nf_tables et nft_queue ou xt_NFQUEUE. Mettez à jour Docker Desktop ou WSL, ou chargez un de ces modules du noyau.',
    'Los fallos de red en proyectos Compose necesitan nf_tables y nft_queue o xt_NFQUEUE. Actualice Docker Desktop o WSL, o cargue uno de estos módulos del kernel.',
  ],
  'finding.node.fix': [
    'Start Orrery with npm, which provides Node {major}, or install that version.',
    'Lancez Orrery avec npm, qui apporte Node {major}, ou installez cette version.',
    'Inicie Orrery con npm, que trae Node {major}, o instale esa versión.',
  ],
  'finding.home.read-only': [
    '{folder} is not writable',
    '{folder} n’est pas accessible en écriture',
    'no se puede escribir en {folder}',
  ],
  'finding.home.fix': [
    'Set ORRERY_HOME to a writable folder.',
    'Indiquez un dossier accessible en écriture dans ORRERY_HOME.',
    'Indique en ORRERY_HOME una carpeta con permiso de escritura.',
  ],
  'finding.disk.fix': ['Free at least {least}.', 'Libérez au moins {least}.', 'Libere al menos {least}.'],
  'finding.memory': [
    '{total} for the runtime, {free} free on this machine',
    '{total} pour le runtime, {free} libres sur cette machine',
    '{total} para el runtime, {free} libres en esta máquina',
  ],
  'finding.memory.fix': [
    'Give the runtime more memory, or start fewer nodes.',
    'Donnez plus de mémoire au runtime, ou démarrez moins de nœuds.',
    'Dé más memoria al runtime, o inicie menos nodos.',
  ],
  'finding.cores.fix': [
    'Start {workers} workers and {datanodes} datanodes; that size fits this machine.',
    'Démarrez {workers} workers et {datanodes} datanodes ; cette taille convient à cette machine.',
    'Inicie {workers} workers y {datanodes} datanodes; ese tamaño es adecuado para esta máquina.',
  ],
  'finding.docker.instead': [
    '{engine}, in place of {others}',
    '{engine}, à la place de {others}',
    '{engine}, en lugar de {others}',
  ],
  'finding.docker.none': ['no Docker socket', 'aucun socket Docker', 'ningún socket de Docker'],
  'finding.docker.fix': [
    'Start Docker, or set DOCKER_HOST. Until then nodes run as child processes.',
    'Démarrez Docker ou définissez DOCKER_HOST. D’ici là, les nœuds sont des processus.',
    'Inicie Docker o defina DOCKER_HOST. Hasta entonces los nodos son procesos.',
  ],
  'finding.docker.fix-rights': [
    'Your user has no access to the socket. Run sudo usermod -aG docker "$USER" (equivalent to root access), then log in again. Until then nodes run as child processes.',
    'Votre utilisateur n’a pas accès au socket : sudo usermod -aG docker "$USER" (ce qui lui donne les droits de root), puis reconnectez-vous. D’ici là, les nœuds sont des processus.',
    'Su usuario no puede usar el socket: sudo usermod -aG docker "$USER" (lo que le da los permisos de root), y vuelva a iniciar sesión. Hasta entonces los nodos son procesos.',
  ],
  'finding.clock.same': [
    'in sync with this machine',
    'synchronisée avec cette machine',
    'sincronizado con esta máquina',
  ],
  'finding.clock.behind': [
    '{seconds} s behind this machine',
    '{seconds} s de retard sur cette machine',
    '{seconds} s de retraso respecto a esta máquina',
  ],
  'finding.clock.ahead': [
    '{seconds} s ahead of this machine',
    '{seconds} s d’avance sur cette machine',
    '{seconds} s de adelanto respecto a esta máquina',
  ],
  'finding.clock.fix': [
    'Restart Docker: the clock of its virtual machine stopped while the computer was asleep.',
    'Redémarrez Docker : l’horloge de sa machine virtuelle s’est arrêtée pendant la veille de l’ordinateur.',
    'Reinicie Docker: el reloj de su máquina virtual se detuvo mientras el ordenador estaba suspendido.',
  ],
  'finding.control-groups': [
    'this Docker has no cgroups: resource limits, pausing and container stats are unavailable. Rootless Docker needs a kernel with cgroups v2',
    'ce Docker n’a pas de cgroups : limites de ressources, pause et statistiques des conteneurs sont indisponibles. Docker sans root nécessite un noyau avec cgroups v2',
    'este Docker no tiene cgroups: no hay límites de recursos, pausa ni estadísticas de contenedores. Docker sin root necesita un kernel con cgroups v2',
  ],
  'finding.cpu-limits.process': [
    'none: nodes run as processes',
    'aucune : les nœuds sont des processus',
    'ninguno: los nodos son procesos',
  ],
  'finding.cpu-limits.enforced': ['enforced', 'appliquées', 'se aplican'],
  'finding.cpu-limits.missing': [
    'not supported by this kernel (no CFS quota): nodes run without limits',
    'non prises en charge par ce noyau (pas de quota CFS) : les nœuds tournent sans limites',
    'no admitidos por este kernel (sin cuota CFS): los nodos funcionan sin límites',
  ],
  'finding.image.needless': ['not needed', 'aucune n’est nécessaire', 'no hace falta'],
  'finding.image.present': ['present', 'présente', 'presente'],
  'finding.image.present-size': ['present, {size}', 'présente, {size}', 'presente, {size}'],
  'finding.image.pulled': [
    'not built yet; the first start pulls its base image',
    'pas encore construite ; le premier démarrage télécharge son image de base',
    'aún sin construir; el primer inicio descarga su imagen base',
  ],
  'finding.image.made': [
    'not built yet; the first start builds it',
    'pas encore construite ; le premier démarrage la construit',
    'aún sin construir; el primer inicio la construye',
  ],
  'finding.image.made-size': [
    'not built yet; the first start builds it, {size}',
    'pas encore construite ; le premier démarrage la construit, {size}',
    'aún sin construir; el primer inicio la construye, {size}',
  ],
  'finding.ports': [
    '{free} of {all} free ({from}-{to})',
    '{free} sur {all} libres ({from}-{to})',
    '{free} de {all} libres ({from}-{to})',
  ],
  'finding.ports.fix': [
    'Stop a program that uses them, or set ORRERY_PORTS=from-to.',
    'Arrêtez un programme qui les utilise, ou définissez ORRERY_PORTS=de-à.',
    'Detenga un programa que los use, o defina ORRERY_PORTS=desde-hasta.',
  ],
  'finding.leftovers.none': ['none', 'aucun', 'ninguno'],
  'finding.leftovers': [
    'nodes: {nodes}, networks: {networks}, volumes: {volumes} (of stopped clusters)',
    'nœuds : {nodes}, réseaux : {networks}, volumes : {volumes} (de clusters arrêtés)',
    'nodos: {nodes}, redes: {networks}, volúmenes: {volumes} (de clústeres detenidos)',
  ],
  'finding.leftovers.fix': [
    'The next start removes everything except kept data; orrery clean removes all.',
    'Le prochain démarrage retire ce qui n’est pas conservé ; orrery clean retire tout.',
    'El próximo inicio elimina lo que no se conserva; orrery clean lo elimina todo.',
  ],
  'finding.leftovers.others': [
    'nodes: {nodes}, networks: {networks}, volumes: {volumes} of other Orrery instances, which are left alone',
    'nœuds : {nodes}, réseaux : {networks}, volumes : {volumes} d’autres instances d’Orrery, laissés intacts',
    'nodos: {nodes}, redes: {networks}, volúmenes: {volumes} de otras instancias de Orrery, que no se tocan',
  ],
  'finding.trial.no-port': [
    'no free port for a test node',
    'aucun port libre pour un nœud de test',
    'no hay un puerto libre para un nodo de prueba',
  ],
  'finding.trial.no-image': [
    'a network can be created; a node is tested once the image is built',
    'un réseau peut être créé ; un nœud sera testé une fois l’image construite',
    'se puede crear una red; se probará un nodo cuando la imagen esté construida',
  ],
  'finding.trial.answers': [
    'a node starts and responds on its published port',
    'un nœud démarre et répond à son port publié',
    'un nodo se inicia y responde en su puerto publicado',
  ],
  'finding.trial.silent': [
    'a node starts, but does not respond on its published port {port}: {reason}',
    'un nœud démarre, mais ne répond pas à son port publié {port} : {reason}',
    'un nodo se inicia, pero no responde en su puerto publicado {port}: {reason}',
  ],
  'finding.trial.elsewhere': [
    'The runtime publishes ports on another host: run Orrery there, or start with --engine process.',
    'Le runtime publie les ports sur un autre hôte : lancez Orrery là-bas, ou avec --engine process.',
    'El runtime publica los puertos en otro host: inicie Orrery allí, o con --engine process.',
  ],
  'finding.trial.busy': [
    'This machine is too busy: close other programs, or start fewer nodes.',
    'Cette machine est trop occupée : fermez d’autres programmes, ou démarrez moins de nœuds.',
    'Esta máquina está demasiado ocupada: cierre otros programas, o inicie menos nodos.',
  ],
  'finding.trial.networks': [
    'Remove unused networks: docker network prune.',
    'Supprimez les réseaux inutilisés : docker network prune.',
    'Elimine las redes sin usar: docker network prune.',
  ],
  'finding.trial.disk': [
    'Free disk space: docker system df shows what uses it.',
    'Libérez de l’espace disque : docker system df montre ce qui en prend.',
    'Libere espacio en disco: docker system df muestra qué lo ocupa.',
  ],
  'finding.trial.rights': [
    'Give your user access to the runtime, then log in again.',
    'Donnez à votre utilisateur l’accès au runtime, puis reconnectez-vous.',
    'Dé a su usuario acceso al runtime y vuelva a iniciar sesión.',
  ],
  'finding.trial.port-taken': [
    'Stop the program that uses the port, or set ORRERY_PORTS=from-to.',
    'Arrêtez le programme qui occupe le port, ou définissez ORRERY_PORTS=de-à.',
    'Detenga el programa que ocupa el puerto, o defina ORRERY_PORTS=desde-hasta.',
  ],
  'finding.trial.fix': [
    'See the runtime’s log for details. Until then: --engine process.',
    'Consultez le journal du runtime. D’ici là : --engine process.',
    'Consulte el registro del runtime. Mientras tanto: --engine process.',
  ],
  'finding.host.system': [
    '{system}, Docker {version} (here {own})',
    '{system}, Docker {version} (ici {own})',
    '{system}, Docker {version} (aquí {own})',
  ],
  'finding.host.desktop': [
    'Docker Desktop cannot join other hosts: use Docker Engine on Linux.',
    'Docker Desktop ne peut pas rejoindre d’autres hôtes : utilisez Docker Engine sous Linux.',
    'Docker Desktop no puede unirse a otros hosts: use Docker Engine en Linux.',
  ],
  'finding.host.rootless': [
    'A rootless Docker cannot join other hosts: use one that runs as root.',
    'Un Docker sans root ne peut pas rejoindre d’autres hôtes : utilisez-en un qui tourne en root.',
    'Un Docker sin root no puede unirse a otros hosts: use uno que se ejecute como root.',
  ],
  'finding.host.processor': [
    'The node image is built for {processor}: use a host with that architecture.',
    'L’image des nœuds est construite pour {processor} : utilisez un hôte de cette architecture.',
    'La imagen de los nodos está construida para {processor}: use un host con esa arquitectura.',
  ],
  'finding.host.clock-ahead': [
    '{ms} ms ahead, ±{error} ms',
    '{ms} ms d’avance, ±{error} ms',
    '{ms} ms de adelanto, ±{error} ms',
  ],
  'finding.host.clock-behind': [
    '{ms} ms behind, ±{error} ms',
    '{ms} ms de retard, ±{error} ms',
    '{ms} ms de retraso, ±{error} ms',
  ],
  'finding.host.clock-fix': [
    'Synchronize the clock of {host}: timedatectl set-ntp true.',
    'Synchronisez l’horloge de {host} : timedatectl set-ntp true.',
    'Sincronice el reloj de {host}: timedatectl set-ntp true.',
  ],
  'finding.host.no-container': [
    'no test container could be started',
    'aucun conteneur de test n’a pu démarrer',
    'no se pudo iniciar un contenedor de prueba',
  ],
  'finding.host.disk-fix': [
    'Free disk space on {host}: docker system df shows what uses it.',
    'Libérez de l’espace disque sur {host} : docker system df montre ce qui en prend.',
    'Libere espacio en disco en {host}: docker system df muestra qué lo ocupa.',
  ],
  'finding.host.port-open': ['open on {owner}', 'ouvert sur {owner}', 'abierto en {owner}'],
  'finding.host.port-untried': ['not tested on {owner}', 'non testé sur {owner}', 'sin probar en {owner}'],
  'finding.host.port-closed': ['unreachable on {owner}', 'injoignable sur {owner}', 'inaccesible en {owner}'],
  'finding.host.port-fix': [
    'Open port {port} (TCP and UDP) for {source} in the firewall of {owner}.',
    'Ouvrez le port {port}, TCP et UDP, de {owner} pour {source} dans son pare-feu.',
    'Abra el puerto {port}, TCP y UDP, de {owner} para {source} en su cortafuegos.',
  ],
  'finding.host.network': [
    'containers on both hosts reach each other',
    'les conteneurs des deux hôtes se joignent',
    'los contenedores de ambos hosts se alcanzan',
  ],
  'finding.host.swarm-down': [
    'Swarm reports {host} as down',
    'Swarm signale {host} comme arrêté',
    'Swarm indica que {host} está caído',
  ],
  'finding.host.swarm-fix': [
    'Restart Docker on {host} so that it rejoins the Swarm.',
    'Redémarrez Docker sur {host} : il rejoindra le Swarm.',
    'Reinicie Docker en {host}: volverá a unirse.',
  ],
  'finding.host.network-fix': [
    'Open port 4789/udp (the network between containers) between {host} and {home}, both ways.',
    'Ouvrez le port 4789/udp (le réseau entre conteneurs) entre {host} et {home}, dans les deux sens.',
    'Abra el puerto 4789/udp (la red entre contenedores) entre {host} y {home}, en ambos sentidos.',
  ],
} satisfies Record<string, Text>;

export type Finding = Message<keyof typeof findingTexts>;

/**
 * Identifies a check. `orrery doctor` runs the checks from the top of this list down to `trial`, which starts a test
 * node. The remaining checks run only on Kubernetes or on additional hosts.
 */
export type CheckId =
  | 'node'
  | 'home'
  | 'disk'
  | 'memory'
  | 'cores'
  | 'docker'
  | 'engine'
  | 'cpu-limits'
  | 'image'
  | 'ports'
  | 'leftovers'
  | 'network-faults'
  | 'trial'
  | 'context'
  | 'permissions'
  | 'storage'
  | 'system'
  | 'processor'
  | 'clock'
  | 'network'
  | `port-${SwarmPort}-${'to' | 'from'}`;
/** The ports that Swarm needs: 2377 for cluster management, 7946 for gossip between hosts. */
export type SwarmPort = 2377 | 7946;

/** The result of one check. `found` describes what was observed, and `fix` says what to do if the check failed. */
export type MachineCheck = { id: CheckId; ok: boolean | 'unknown'; found: Finding; fix: Finding | null };

export type CheckCoverage = { total: number; passed: number; failed: number; inconclusive: number };

/** A machine passes only if every check ran and passed. */
export function summariseChecks(checks: readonly MachineCheck[]): {
  verdict: 'pass' | 'fail' | 'inconclusive';
  coverage: CheckCoverage;
} {
  const count = (ok: MachineCheck['ok']): number => checks.filter((check) => check.ok === ok).length;
  const coverage = { total: checks.length, passed: count(true), failed: count(false), inconclusive: count('unknown') };
  if (coverage.failed > 0) return { verdict: 'fail', coverage };
  return { verdict: coverage.passed > 0 && coverage.inconclusive === 0 ? 'pass' : 'inconclusive', coverage };
}

export const findingMessage = (text: Finding['text'], values: Finding['values'] = {}): Finding => ({ text, values });

/** The translated remedy for an error code; null if there is none. */
export function fixOfError(code: string): Finding['text'] | null {
  const key = `finding.fix.${code}`;
  return Object.hasOwn(findingTexts, key) ? (key as Finding['text']) : null;
}

/** Wraps untranslated text from the runtime or the operating system. */
export const verbatim = (text: string): Finding => findingMessage('finding.said', { text });

export const findingInEnglish = ({ text, values }: Finding): string => translator(findingTexts, 'en')(text, values);
