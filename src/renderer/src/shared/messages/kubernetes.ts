import type { Messages } from './i18n.ts';

export const kubernetes = {
  'engine.kubernetes': ['Kubernetes', 'Kubernetes', 'Kubernetes'],
  'kubernetes.text': [
    'For clusters that start with the Kubernetes runtime. Compose projects stay on Docker.',
    'Pour les clusters démarrés avec le runtime Kubernetes. Les projets Compose restent sur Docker.',
    'Para los clústeres que se inician con el runtime Kubernetes. Los proyectos Compose siguen en Docker.',
  ],
  'kubernetes.context': ['Context', 'Contexte', 'Contexto'],
  'kubernetes.current': ['Current, if local', 'L’actuel, s’il est local', 'El actual, si es local'],
  'kubernetes.namespace': ['Namespace', 'Namespace', 'Namespace'],
  'kubernetes.registry': ['Registry', 'Registre', 'Registro'],
  'kubernetes.no-registry': [
    'None, for a local cluster',
    'Aucun, pour un cluster local',
    'Ninguno, para un clúster local',
  ],
  'kubernetes.save': ['Save', 'Enregistrer', 'Guardar'],
  'kubernetes.target': [
    'Pods are created in context {context}, namespace {namespace}.',
    'Les pods sont créés dans le contexte {context}, namespace {namespace}.',
    'Los pods se crean en el contexto {context}, namespace {namespace}.',
  ],
  'kubernetes.no-terminal': [
    'Terminals need Docker. For a shell beside this node, use kubectl debug.',
    'Les terminaux nécessitent Docker. Pour un shell à côté de ce nœud, utilisez kubectl debug.',
    'Los terminales necesitan Docker. Para un shell junto a este nodo, use kubectl debug.',
  ],
  'check.context': ['Context', 'Contexte', 'Contexto'],
  'check.permissions': ['Permissions', 'Autorisations', 'Permisos'],
  'check.storage': ['StorageClass', 'StorageClass', 'StorageClass'],
} satisfies Messages;
