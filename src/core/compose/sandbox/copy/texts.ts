/** What is said about a copy before it is made. These are part of `resilienceTexts`. Pure. */
import type { Text } from '../../../shared/texts.ts';

export const copyTexts = {
  'resilience.copy.stops': [
    '{project} is stopped while its copy runs, and is started again afterwards: {names}',
    '{project} est arrêté pendant que sa copie tourne, puis relancé : {names}',
    '{project} se detiene mientras se ejecuta su copia, y después se vuelve a iniciar: {names}',
  ],
  'resilience.copy.size': [
    'The copy of {project} takes {size}, and is deleted afterwards',
    'La copie de {project} occupe {size}, et sera supprimée ensuite',
    'La copia de {project} ocupa {size}, y después se elimina',
  ],
  'resilience.copy.loses-tmpfs': [
    'The stop empties the tmpfs of {service}: {folders}',
    'L’arrêt vide le tmpfs de {service} : {folders}',
    'La parada vacía el tmpfs de {service}: {folders}',
  ],
  'resilience.copy.loses-memory': [
    '{service} has no persistence, so the stop loses its data',
    '{service} n’a pas de persistance : l’arrêt perd ses données',
    '{service} no tiene persistencia, así que la parada pierde sus datos',
  ],
  'resilience.copy.may-lose-memory': [
    'The stop loses the data of {service} if its configuration file turns persistence off',
    'L’arrêt perd les données de {service} si son fichier de configuration désactive la persistance',
    'La parada pierde los datos de {service} si su archivo de configuración desactiva la persistencia',
  ],
  'resilience.copy.loses-port': [
    'Docker chose port {port} for {service}, and may choose another when the original starts again',
    'Docker a choisi le port {port} pour {service}, et peut en choisir un autre quand l’original redémarre',
    'Docker eligió el puerto {port} para {service}, y puede elegir otro cuando el original se reinicie',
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
