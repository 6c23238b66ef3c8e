import type { Messages } from './i18n.ts';

export const demoTraffic = {
  'demo.running': ['Demo traffic', 'Trafic de démo', 'Tráfico de demo'],
  'demo.paused': ['Demo traffic paused', 'Trafic de démo en pause', 'Tráfico de demo en pausa'],
  'demo.pause': ['Pause demo traffic', 'Mettre en pause le trafic de démo', 'Pausar el tráfico de demo'],
  'demo.resume': ['Start demo traffic', 'Lancer le trafic de démo', 'Iniciar el tráfico de demo'],
  'demo.hint': [
    'Orrery sends {tasks} tasks and {reads} record reads per second, so that there is traffic to watch. Nothing is stored in the cluster.',
    'Orrery envoie {tasks} tâches et {reads} lectures par seconde, pour qu’il y ait du trafic à observer. Rien n’est stocké dans le cluster.',
    'Orrery envía {tasks} tareas y {reads} lecturas por segundo, para que haya tráfico que observar. No se guarda nada en el clúster.',
  ],
  'demo.blocked.autoscaler': [
    'It resumes when autoscaling is switched off.',
    'Il reprend quand l’autoscaling est désactivé.',
    'Se reanuda cuando se desactiva el autoescalado.',
  ],
  'demo.blocked.course': [
    'It does not run while a course port is open or students’ programs are connected.',
    'Il ne tourne pas tant qu’un port de cours est ouvert ou que des programmes d’étudiants sont connectés.',
    'No se ejecuta mientras haya un puerto de curso abierto o programas de estudiantes conectados.',
  ],
  'demo.on-hold': ['Demo traffic on hold', 'Trafic de démo en attente', 'Tráfico de demo en espera'],
} satisfies Messages;
