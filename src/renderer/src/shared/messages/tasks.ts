import type { Messages } from './i18n.ts';

export const tasks = {
  'tasks.all-workers': ['All workers', 'Tous les workers', 'Todos los workers'],
  'request.busy': ['in flight', 'en cours', 'en curso'],
  'request.waiting': [
    'Waiting for the {monitor} to start…',
    'En attente du démarrage du {monitor}…',
    'Esperando a que arranque el {monitor}…',
  ],
  'request.show': ['Show this request ({took})', 'Afficher cette requête ({took})', 'Mostrar esta petición ({took})'],
  'request.title': ['Request', 'Requête', 'Petición'],
  'request.hops': ['Request path', 'Chemin de la requête', 'Ruta de la petición'],
  'request.curl': ['curl command', 'Commande curl', 'Comando curl'],
  'request.calculate': ['calculation', 'calcul', 'cálculo'],
  'request.record-put': ['put record', 'écrire l’enregistrement', 'guardar el registro'],
  'request.record-get': ['get record', 'lire l’enregistrement', 'leer el registro'],
  'request.record-delete': ['delete record', 'effacer l’enregistrement', 'borrar el registro'],
  'request.record-import': ['import records', 'importer des enregistrements', 'importar registros'],
  'event.request-sent': [
    '{what} {subject}: {outcome} in {took}',
    '{what} {subject} : {outcome} en {took}',
    '{what} {subject}: {outcome} en {took}',
  ],
} satisfies Messages;
