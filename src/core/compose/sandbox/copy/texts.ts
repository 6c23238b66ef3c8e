/** What is said about a copy before it is made. These are part of `resilienceTexts`. Pure. */
import type { Text } from '../../../shared/texts.ts';

export const copyTexts = {
  'resilience.copy.freezes': [
    '{project} is paused while its data is copied, and while Orrery learns requests at its ports: {names}',
    '{project} est mis en pause pendant la copie de ses données, et pendant qu’Orrery apprend les requêtes sur ses ports : {names}',
    '{project} se pausa mientras se copian sus datos, y mientras Orrery aprende las peticiones en sus puertos: {names}',
  ],
  'resilience.copy.stops.mac': [
    'Off its networks, {project} would lose a configured MAC address, so it is stopped while its data is copied, and while Orrery learns requests: {names}',
    'Hors de ses réseaux, {project} perdrait une adresse MAC configurée : il est arrêté pendant la copie de ses données, et pendant qu’Orrery apprend les requêtes : {names}',
    'Fuera de sus redes, {project} perdería una dirección MAC configurada, así que se detiene mientras se copian sus datos, y mientras Orrery aprende las peticiones: {names}',
  ],
  'resilience.copy.stops.runtime': [
    'This runtime cannot pause {project} and free its ports, so it is stopped while its data is copied, and while Orrery learns requests: {names}',
    'Ce moteur ne peut pas mettre {project} en pause et libérer ses ports : il est arrêté pendant la copie de ses données, et pendant qu’Orrery apprend les requêtes : {names}',
    'Este motor no puede pausar {project} y liberar sus puertos, así que se detiene mientras se copian sus datos, y mientras Orrery aprende las peticiones: {names}',
  ],
  'resilience.copy.size': [
    'The copy of {project} takes {size}, and is deleted afterwards',
    'La copie de {project} occupe {size}, et sera supprimée ensuite',
    'La copia de {project} ocupa {size}, y después se elimina',
  ],
  'resilience.copy.lacks': [
    'The copy of {service} starts {kind, select, tmpfs {with an empty tmpfs at {what}} memory {without what {what} has only in memory} other {without {what}, which was started with exec. Its work is not tested}}',
    'La copie de {service} démarre {kind, select, tmpfs {avec un tmpfs vide dans {what}} memory {sans ce que {what} n’a qu’en mémoire} other {sans {what}, lancé avec exec. Son travail n’est pas testé}}',
    'La copia de {service} se inicia {kind, select, tmpfs {con un tmpfs vacío en {what}} memory {sin lo que {what} solo tiene en memoria} other {sin {what}, que se lanzó con exec. Su trabajo no se prueba}}',
  ],
  'resilience.copy.exec': [
    'The copy of {service} also runs {what}, which was started with exec',
    'La copie de {service} exécute aussi {what}, lancé avec exec',
    'La copia de {service} también ejecuta {what}, que se lanzó con exec',
  ],
  'resilience.copy.left-out': [
    'The copy runs without {service}, which reaches the host through {what}. No other service depends on it, and it is not tested',
    'La copie tourne sans {service}, qui accède à l’hôte par {what}. Aucun autre service n’en dépend, et il n’est pas testé',
    'La copia se ejecuta sin {service}, que accede al host mediante {what}. Ningún otro servicio depende de él, y no se prueba',
  ],
  'resilience.copy.loses': [
    'Stopping {service} {kind, select, tmpfs {empties its tmpfs at {what}} memory {loses what {what} has only in memory} other {ends {what}, which was started with exec}}',
    'L’arrêt de {service} {kind, select, tmpfs {vide son tmpfs dans {what}} memory {perd ce que {what} n’a qu’en mémoire} other {termine {what}, lancé avec exec}}',
    'Detener {service} {kind, select, tmpfs {vacía su tmpfs en {what}} memory {pierde lo que {what} solo tiene en memoria} other {termina {what}, que se lanzó con exec}}',
  ],
  'resilience.copy.loses-port': [
    'Docker chose port {port} for {service}, and may choose another when the original gets its ports back',
    'Docker a choisi le port {port} pour {service}, et peut en choisir un autre quand l’original retrouve ses ports',
    'Docker eligió el puerto {port} para {service}, y puede elegir otro cuando el original recupere sus puertos',
  ],
  'resilience.copy.blocked': [
    '{service} tried to call {host}, which a copy cannot reach',
    '{service} a tenté d’appeler {host}, qu’une copie ne peut pas joindre',
    '{service} intentó llamar a {host}, al que una copia no puede llegar',
  ],
  'resilience.copy.moved': [
    'Another container has taken the address of {name}, so its open connections have ended',
    'Un autre conteneur a pris l’adresse de {name} : ses connexions ouvertes sont donc terminées',
    'Otro contenedor ha tomado la dirección de {name}, así que sus conexiones abiertas han terminado',
  ],
  'resilience.copy.moved-port': [
    'Docker has moved port {was} of {name} to {is}',
    'Docker a déplacé le port {was} de {name} vers {is}',
    'Docker ha movido el puerto {was} de {name} a {is}',
  ],
  'resilience.copy.differs.down': ['{name} no longer runs', '{name} ne tourne plus', '{name} ya no se ejecuta'],
  'resilience.copy.differs.networks': [
    '{name} was connected as {was}, and is now as {is}',
    '{name} était connecté ainsi : {was}, et l’est maintenant ainsi : {is}',
    '{name} estaba conectado como {was}, y ahora como {is}',
  ],
  'resilience.copy.differs.aliases': [
    '{name} is no longer reached as {names}',
    '{name} n’est plus joignable sous {names}',
    'Ya no se llega a {name} como {names}',
  ],
  'resilience.copy.differs.port': [
    'Port {port} of {name} no longer responds on this machine. Restart that container',
    'Le port {port} de {name} ne répond plus sur cette machine. Redémarrez ce conteneur',
    'El puerto {port} de {name} ya no responde en esta máquina. Reinicie ese contenedor',
  ],
  'resilience.copy.back': [
    'The copy is deleted. {project} {how, select, frozen {runs as before: the same containers and volumes, without a restart} stopped {was started again, with the same containers and volumes} changed {is not quite as it was} other {was not running, and the copy could not write to its data}}',
    'La copie est supprimée. {project} {how, select, frozen {tourne comme avant : mêmes conteneurs et volumes, sans redémarrage} stopped {a été relancé, avec les mêmes conteneurs et volumes} changed {n’est pas tout à fait comme avant} other {ne tournait pas, et la copie ne pouvait pas écrire dans ses données}}',
    'La copia se ha eliminado. {project} {how, select, frozen {se ejecuta como antes: los mismos contenedores y volúmenes, sin reinicio} stopped {se volvió a iniciar, con los mismos contenedores y volúmenes} changed {no está del todo como antes} other {no estaba en ejecución, y la copia no podía escribir en sus datos}}',
  ],
  'resilience.copy.replicas': [
    'The replicas of {service} start from their image, without their own files and anonymous volumes',
    'Les répliques de {service} partent de leur image, sans leurs propres fichiers ni volumes anonymes',
    'Las réplicas de {service} parten de su imagen, sin sus propios archivos ni volúmenes anónimos',
  ],
  'resilience.copy.not-ready': [
    'These did not become healthy in the copy, or do not listen on the original’s ports: {names}',
    'Dans la copie, ceux-ci ne sont pas devenus sains, ou n’écoutent pas sur les ports de l’original : {names}',
    'En la copia, estos no llegaron a estar sanos, o no escuchan en los puertos del original: {names}',
  ],

  'resilience.copy.disk': [
    'The copy needs {needed} on Docker’s disk, which has {free} free',
    'La copie demande {needed} sur le disque de Docker, qui a {free} de libre',
    'La copia necesita {needed} en el disco de Docker, que tiene {free} libres',
  ],
  'resilience.copy.paused': [
    '{name} is paused. Resume or stop it first',
    '{name} est en pause. Relancez-le ou arrêtez-le d’abord',
    '{name} está en pausa. Reanúdelo o deténgalo primero',
  ],
  'resilience.copy.stray': [
    '{name} runs in the project, but not as a service of its Compose files. Stop it first',
    '{name} tourne dans le projet, mais pas comme service de ses fichiers Compose. Arrêtez-le d’abord',
    '{name} se ejecuta en el proyecto, pero no como servicio de sus archivos Compose. Deténgalo primero',
  ],
  'resilience.copy.setting': [
    '{service} uses {setting}, which reaches outside the copy',
    '{service} utilise {setting}, qui donne accès hors de la copie',
    '{service} usa {setting}, que da acceso fuera de la copia',
  ],
  'resilience.copy.host-mount': [
    '{service} mounts {source}, through which it can change the host',
    '{service} monte {source}, par lequel il peut modifier l’hôte',
    '{service} monta {source}, con lo que puede modificar el host',
  ],
  'resilience.copy.no-volume': [
    'The volume {volume} of {service} does not exist yet, so its data cannot be copied. Create it first',
    'Le volume {volume} de {service} n’existe pas encore : ses données ne peuvent pas être copiées. Créez-le d’abord',
    'El volumen {volume} de {service} aún no existe, así que sus datos no se pueden copiar. Créelo primero',
  ],
  'resilience.copy.shared-volume': [
    '{name}, which is not part of the project, can write to the volume {volume}. Stop it first',
    '{name}, qui ne fait pas partie du projet, peut écrire dans le volume {volume}. Arrêtez-le d’abord',
    '{name}, que no forma parte del proyecto, puede escribir en el volumen {volume}. Deténgalo primero',
  ],
  'resilience.copy.client': [
    '{name, select, unknown {Another program} other {{name}}} uses {target}, and its writes would be lost with the copy. Stop it first',
    '{name, select, unknown {Un autre programme} other {{name}}} utilise {target}, et ses écritures seraient perdues avec la copie. Arrêtez-le d’abord',
    '{name, select, unknown {Otro programa} other {{name}}} usa {target}, y sus escrituras se perderían con la copia. Deténgalo primero',
  ],
  'resilience.copy.host-application': [
    '{request} goes to a program on this machine, which is no part of the copy. Stop it, and let Orrery start it with --app',
    '{request} va à un programme de cette machine, qui ne fait pas partie de la copie. Arrêtez-le, et laissez Orrery le lancer avec --app',
    '{request} va a un programa de esta máquina, que no forma parte de la copia. Deténgalo y deje que Orrery lo inicie con --app',
  ],
  'resilience.copy.unconfined': [
    'Orrery can confine an application of the host only on Linux, with Docker 26 or later running as root on the same machine. Run the application in Compose',
    'Orrery ne peut confiner une application de l’hôte que sous Linux, avec Docker 26 ou plus récent lancé en root sur la même machine. Lancez l’application dans Compose',
    'Orrery solo puede confinar una aplicación del host en Linux, con Docker 26 o posterior ejecutándose como root en la misma máquina. Ejecute la aplicación en Compose',
  ],
  'resilience.copy.hosted-variable': [
    '{service} uses a store at {host} ({variable}), which is outside the project and cannot be copied',
    '{service} utilise un stockage sur {host} ({variable}), qui est hors du projet et ne peut pas être copié',
    '{service} usa un almacén en {host} ({variable}), que está fuera del proyecto y no se puede copiar',
  ],
  'resilience.copy.hosted-connection': [
    '{service} is connected to a store at {host}, which is outside the project and cannot be copied',
    '{service} est connecté à un stockage sur {host}, qui est hors du projet et ne peut pas être copié',
    '{service} está conectado a un almacén en {host}, que está fuera del proyecto y no se puede copiar',
  ],
} satisfies Record<string, Text>;
