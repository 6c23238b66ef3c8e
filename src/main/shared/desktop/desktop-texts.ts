/** Texts of menus, tray, dialogs and notifications. The window's texts are in src/renderer/src/shared/messages. */
import { LANGUAGES, translator, type Text, type Translate } from '#core/shared/texts.ts';

const TEXTS = {
  about: ['About Orrery', 'À propos d’Orrery', 'Acerca de Orrery'],
  services: ['Services', 'Services', 'Servicios'],
  hide: ['Hide Orrery', 'Masquer Orrery', 'Ocultar Orrery'],
  hideOthers: ['Hide others', 'Masquer les autres', 'Ocultar los demás'],
  unhide: ['Show all', 'Tout afficher', 'Mostrar todo'],
  file: ['File', 'Fichier', 'Archivo'],
  view: ['View', 'Affichage', 'Ver'],
  help: ['Help', 'Aide', 'Ayuda'],
  edit: ['Edit', 'Édition', 'Edición'],
  undo: ['Undo', 'Annuler la dernière action', 'Deshacer'],
  redo: ['Redo', 'Rétablir', 'Rehacer'],
  cut: ['Cut', 'Couper', 'Cortar'],
  copy: ['Copy', 'Copier', 'Copiar'],
  paste: ['Paste', 'Coller', 'Pegar'],
  selectAll: ['Select all', 'Tout sélectionner', 'Seleccionar todo'],
  reload: ['Reload', 'Recharger', 'Recargar'],
  resetZoom: ['Actual size', 'Taille réelle', 'Tamaño real'],
  zoomIn: ['Zoom in', 'Agrandir', 'Acercar'],
  zoomOut: ['Zoom out', 'Réduire', 'Alejar'],
  togglefullscreen: ['Full screen', 'Plein écran', 'Pantalla completa'],
  window: ['Window', 'Fenêtre', 'Ventana'],
  minimize: ['Minimise', 'Réduire la fenêtre', 'Minimizar'],
  close: ['Close', 'Fermer la fenêtre', 'Cerrar la ventana'],
  save: ['Save', 'Enregistrer', 'Guardar'],
  newWindow: ['New window', 'Nouvelle fenêtre', 'Ventana nueva'],
  openProject: ['Open a Compose project…', 'Ouvrir un projet Compose…', 'Abrir un proyecto Compose…'],
  openRecording: ['Open a recording…', 'Ouvrir un enregistrement…', 'Abrir una grabación…'],
  installCommand: ['Install the orrery command', 'Installer la commande orrery', 'Instalar el comando orrery'],
  commandInstalled: [
    'Installed {file}. If a new terminal does not find orrery, add {folder} to PATH. Install it again if you move Orrery.',
    '{file} est installé. Si un nouveau terminal ne trouve pas orrery, ajoutez {folder} au PATH. Réinstallez-le si vous déplacez Orrery.',
    'Se instaló {file}. Si una terminal nueva no encuentra orrery, añada {folder} al PATH. Instálelo de nuevo si mueve Orrery.',
  ],
  commandTaken: [
    '{file} belongs to another installation. Remove it, then try again.',
    '{file} appartient à une autre installation. Supprimez-le, puis réessayez.',
    '{file} pertenece a otra instalación. Elimínelo y vuelva a intentarlo.',
  ],
  commandTransient: [
    'Move Orrery to the Applications folder and start it from there first.',
    'Déplacez d’abord Orrery dans le dossier Applications et lancez-le depuis ce dossier.',
    'Mueva primero Orrery a la carpeta Aplicaciones e inícielo desde allí.',
  ],
  showWindow: ['Show Orrery', 'Afficher Orrery', 'Mostrar Orrery'],
  guide: ['Guide', 'Guide (en anglais)', 'Guía (en inglés)'],
  crashReports: ['Crash reports', 'Rapports de plantage', 'Informes de fallos'],
  healAll: ['Heal all', 'Tout réparer', 'Reparar todo'],
  quit: ['Quit', 'Quitter', 'Salir'],
  quitRemove: ['Quit and remove the cluster', 'Quitter et supprimer le cluster', 'Salir y eliminar el clúster'],
  quitKeep: [
    'Quit and keep its data as {name}',
    'Quitter et garder ses données sous {name}',
    'Salir y conservar sus datos como {name}',
  ],
  cancel: ['Cancel', 'Annuler', 'Cancelar'],
  quitTabsTitle: [
    'Close the application’s tabs first',
    'Fermez d’abord les onglets de l’application',
    'Cierre primero las pestañas de la aplicación',
  ],
  quitTabsText: [
    '{addresses} will lead to the real project again. A click there then changes real data.',
    '{addresses} mènera de nouveau au vrai projet. Un clic y modifiera alors de vraies données.',
    '{addresses} volverá a llevar al proyecto real. Un clic allí cambiará entonces datos reales.',
  ],
  quitTitle: ['Quit Orrery?', 'Quitter Orrery ?', '¿Salir de Orrery?'],
  quitText: [
    '{nodes} nodes are running. Keep their data as {name} for the next start, or remove the cluster and delete its data.',
    '{nodes} nœuds sont en marche. Gardez leurs données sous le nom {name} pour le prochain démarrage, ou supprimez le cluster et ses données.',
    'Hay {nodes} nodos en marcha. Conserve sus datos como {name} para el próximo inicio, o elimine el clúster y sus datos.',
  ],
  quitLeave: ['Quit and leave {name} running', 'Quitter et laisser {name} tourner', 'Salir y dejar {name} en marcha'],
  quitStop: ['Quit and stop {name}', 'Quitter et arrêter {name}', 'Salir y detener {name}'],
  quitDown: [
    'Quit and take {name} down',
    'Quitter et supprimer les conteneurs de {name}',
    'Salir y eliminar los contenedores de {name}',
  ],
  quitProjectTitle: [
    'Quit Orrery? {name} is running.',
    'Quitter Orrery ? {name} tourne.',
    '¿Salir de Orrery? {name} está en marcha.',
  ],
  quitStoppedText: [
    'Orrery started its containers. Stopping them keeps the containers and their data.',
    'Orrery a démarré ses conteneurs. Arrêtés, ils restent avec leurs données, comme avant.',
    'Orrery inició sus contenedores. Detenidos, conservan sus datos, como antes.',
  ],
  quitAbsentText: [
    'Orrery started this project. Taking it down removes its containers and networks and keeps its volumes.',
    'Orrery a créé ses conteneurs et ses réseaux. Vous pouvez les supprimer ; ses volumes restent.',
    'Orrery creó sus contenedores y redes. Puede eliminarlos; sus volúmenes se conservan.',
  ],
  noCluster: ['No cluster', 'Aucun cluster', 'Ningún clúster'],
  starting: [
    'Starting: {ready} of {all} nodes ready',
    'Démarrage : {ready} nœuds prêts sur {all}',
    'Iniciando: {ready} de {all} nodos listos',
  ],
  running: [
    'Running: {ready} of {all} nodes ready',
    'En marche : {ready} nœuds prêts sur {all}',
    'En marcha: {ready} de {all} nodos listos',
  ],
  stopping: ['Stopping', 'Arrêt en cours', 'Deteniendo'],
  engineLost: ['The runtime is not responding', 'Le runtime ne répond pas', 'El runtime no responde'],
  faults: ['Active faults: {count}', 'Pannes actives : {count}', 'Fallos activos: {count}'],
  open: [
    'Open this address in the browser?',
    'Ouvrir cette adresse dans le navigateur ?',
    '¿Abrir esta dirección en el navegador?',
  ],
  openYes: ['Open', 'Ouvrir', 'Abrir'],
  nodeDead: ['{node} exited: {cause}', '{node} s’est arrêté : {cause}', '{node} terminó: {cause}'],
  nodeDeadText: [
    'Exit code {code}. Open Orrery for details.',
    'Code de sortie {code}. Ouvrez Orrery pour les détails.',
    'Código de salida {code}. Abra Orrery para ver los detalles.',
  ],
  engineGone: ['Docker is not responding', 'Docker ne répond pas', 'Docker no responde'],
  loadDone: ['Load test {name}: {state}', 'Test de charge {name} : {state}', 'Prueba de carga {name}: {state}'],
  loadDoneText: [
    'See the result on the Load page.',
    'Le résultat est sur la page Charge.',
    'El resultado está en la página Carga.',
  ],
  crashTitle: [
    'Orrery quit unexpectedly',
    'Orrery s’est arrêté de façon inattendue',
    'Orrery terminó de forma inesperada',
  ],
  crashText: [
    'A crash report was saved locally and has not been sent. You can review it and attach it to an issue.',
    'Un rapport a été écrit sur cette machine et n’a été envoyé à personne. Vous pouvez le lire, et le joindre à un ticket si vous voulez.',
    'Se escribió un informe en esta máquina y no se envió a nadie. Puede leerlo y adjuntarlo a una incidencia si quiere.',
  ],
  crashShow: ['Show the report', 'Voir le rapport', 'Mostrar el informe'],
  crashLater: ['Close', 'Fermer', 'Cerrar'],
  update: ['Orrery {version} is available', 'Orrery {version} est disponible', 'Orrery {version} está disponible'],
  updateText: [
    'Install it from Settings. Nothing is downloaded until you do.',
    'Rien n’est téléchargé ni installé sans votre accord, dans les Réglages.',
    'Solo se descarga e instala cuando usted lo diga, en Ajustes.',
  ],
} satisfies Record<string, Text>;

export type DesktopKey = keyof typeof TEXTS;
export type DesktopTranslate = Translate<DesktopKey>;

/** Returns a translator for the language setting, falling back to the system locale (`fr-CA`), then to English. */
export function desktopTranslator(setting: unknown, systemLanguage: string): DesktopTranslate {
  const preferred = [String(setting), systemLanguage.slice(0, 2)];
  const [language = 'en'] = preferred.flatMap((name) => LANGUAGES.filter((supported) => supported === name));
  return translator(TEXTS, language);
}
