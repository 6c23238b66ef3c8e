/** The texts of a sweep's result, in the window and on the command line. */
import { REPORT_TEXTS } from '../load/report-texts.ts';
import { translator, type Text, type Translate } from '../texts.ts';

/** The first half of the sentence about a sweep of the rate. */
const highest = (...ends: Text): Text => [
  `{best, select, none {No rate meets {thresholds}} other {{best}/s is the highest rate that meets {thresholds}}}; ${ends[0]}`,
  `{best, select, none {Aucun débit ne respecte {thresholds}} other {{best}/s est le débit le plus élevé qui respecte {thresholds}}} ; ${ends[1]}`,
  `{best, select, none {Ninguna tasa cumple {thresholds}} other {{best}/s es la tasa más alta que cumple {thresholds}}}; ${ends[2]}`,
];

const withTies = (...starts: Text): Text => [
  `${starts[0]}{tied, select, none {} other {, but not clearly ahead of {tied}}}.`,
  `${starts[1]}{tied, select, none {} other {, sans devancer nettement {tied}}}.`,
  `${starts[2]}{tied, select, none {} other {, sin superar claramente a {tied}}}.`,
];

export const SWEEP_TEXTS = {
  ...REPORT_TEXTS,
  'too-few-steps': [
    'Fewer than two steps ran to their end.',
    'Moins de deux paliers sont allés à leur terme.',
    'Menos de dos pasos llegaron a su fin.',
  ],
  failing: [
    'At {step}, {percent} % of the requests failed, so the steps do not show how it scales.',
    'À {step}, {percent} % des requêtes ont échoué : les paliers ne montrent donc pas la montée en charge.',
    'Con {step} falló el {percent} % de las peticiones, así que los pasos no muestran cómo escala.',
  ],
  'keeps-scaling': [
    'It still scales at the last step: {step} serves {rate} requests/s, {factor} times as many as {first}.',
    'Le débit croît jusqu’au dernier palier : {step} sert {rate} requêtes/s, {factor} fois plus que {first}.',
    'Sigue escalando en el último paso: {step} sirve {rate} peticiones/s, {factor} veces las de {first}.',
  ],
  'machine-limit': [
    'This machine is the limit: at {step} and {rate} requests/s, its {cores, plural, one {core is} other {# cores are}} {percent} % busy.',
    'Cette machine est la limite : à {step} et {rate} requêtes/s, {cores, plural, one {son cœur est occupé} other {ses # cœurs sont occupés}} à {percent} %.',
    'Esta máquina es el límite: con {step} y {rate} peticiones/s, {cores, plural, one {su núcleo está ocupado} other {sus # núcleos están ocupados}} al {percent} %.',
  ],
  'generator-limit': [
    'The load generator is the limit: it did not keep up at {step} and {rate} requests/s.',
    'Le générateur de charge est la limite : il n’a pas suivi à {step} et {rate} requêtes/s.',
    'El generador de carga es el límite: no dio abasto con {step} y {rate} peticiones/s.',
  ],
  'rate-limit': [
    'The load is the limit: all {offered} requests/s are served, so raise the rate or use a closed loop.',
    'La charge est la limite : les {offered} requêtes/s sont toutes servies ; augmentez le débit ou passez en boucle fermée.',
    'La carga es el límite: se sirven las {offered} peticiones/s; suba la tasa o use un bucle cerrado.',
  ],
  'users-limit': [
    'The load is the limit: {users, plural, one {# user keeps} other {# users keep}} no more than {step} busy, so add users.',
    'La charge est la limite : {users, plural, one {# utilisateur n’occupe} other {# utilisateurs n’occupent}} pas plus de {step} ; ajoutez-en.',
    'La carga es el límite: {users, plural, one {# usuario no ocupa} other {# usuarios no ocupan}} más de {step}; añada usuarios.',
  ],
  'unused-replicas': [
    'Scaling ends at {step} and {rate} requests/s: at {last}, {used, plural, =0 {no replica} one {only # replica} other {only # replicas}} got requests.',
    'La montée en charge s’arrête à {step} et {rate} requêtes/s : à {last}, {used, plural, =0 {aucune réplique n’a} one {seule # réplique a} other {seules # répliques ont}} reçu des requêtes.',
    'El escalado termina en {step} y {rate} peticiones/s: con {last}, {used, plural, =0 {ninguna réplica recibió} one {solo # réplica recibió} other {solo # réplicas recibieron}} peticiones.',
  ],
  'too-noisy': [
    'Beyond {step} and {rate} requests/s, the intervals are too wide to show a gain or to rule one out: run longer.',
    'Au-delà de {step} et {rate} requêtes/s, les intervalles sont trop larges pour montrer ou exclure un gain : prolongez le test.',
    'Más allá de {step} y {rate} peticiones/s, los intervalos son demasiado anchos para mostrar o descartar una mejora: alargue la prueba.',
  ],
  ends: [
    'Scaling ends at {step} and {rate} requests/s: further replicas add little.',
    'La montée en charge s’arrête à {step} et {rate} requêtes/s : d’autres répliques apportent peu.',
    'El escalado termina en {step} y {rate} peticiones/s: más réplicas aportan poco.',
  ],
  'ends-with-users': [
    'With {users} users, scaling ends at {step} and {rate} requests/s; more users would show whether that is the limit of the system.',
    'Avec {users} utilisateurs, la montée en charge s’arrête à {step} et {rate} requêtes/s ; plus d’utilisateurs montreraient si c’est la limite du système.',
    'Con {users} usuarios, el escalado termina en {step} y {rate} peticiones/s; más usuarios mostrarían si ese es el límite del sistema.',
  ],
  'all-rates': highest(
    'no higher one was tried.',
    'aucun débit supérieur n’a été essayé.',
    'no se probó ninguna mayor.',
  ),
  'rate-fails': highest('{next}/s fails.', '{next}/s échoue.', '{next}/s no lo cumple.'),
  'rate-undecided': highest(
    '{next}/s is inconclusive, so run longer.',
    '{next}/s n’est pas concluant : prolongez le test.',
    '{next}/s no es concluyente: alargue la prueba.',
  ),
  'rate-generator': highest(
    'at {next}/s the load generator is the limit.',
    'à {next}/s, le générateur de charge est la limite.',
    'a {next}/s el generador de carga es el límite.',
  ),
  'rate-machine': highest(
    'at {next}/s this machine is the limit, with its cores {percent} % busy.',
    'à {next}/s, cette machine est la limite, avec ses cœurs occupés à {percent} %.',
    'a {next}/s esta máquina es el límite, con sus núcleos ocupados al {percent} %.',
  ),
  'policies-alike': [
    'No policy is clearly better than another at this load.',
    'Aucune politique n’est nettement meilleure qu’une autre à cette charge.',
    'Ninguna política es claramente mejor que otra con esta carga.',
  ],
  'best-throughput': withTies(
    '{step} serves the most, with {rate} requests/s',
    '{step} sert le plus, avec {rate} requêtes/s',
    '{step} sirve más, con {rate} peticiones/s',
  ),
  'best-latency': withTies(
    '{step} has the lowest p95, with {p95} ms',
    '{step} a le p95 le plus bas, avec {p95} ms',
    '{step} tiene el p95 más bajo, con {p95} ms',
  ),
  step: ['Step', 'Palier', 'Paso'],
  'speed-up': ['Speed-up', 'Accélération', 'Aceleración'],
  'speed-up-axis': [
    'Throughput relative to {first} (×)',
    'Débit par rapport à {first} (×)',
    'Rendimiento respecto a {first} (×)',
  ],
  'p95-chart': ['Latency at the 95th percentile', 'Latence au 95e centile', 'Latencia en el percentil 95'],
  'with-interval': [
    '{name}, with its 95 % interval',
    '{name}, avec son intervalle à 95 %',
    '{name}, con su intervalo del 95 %',
  ],
  ideal: ['Linear scaling', 'Croissance linéaire', 'Escalado lineal'],
  'axis-replicas': ['Replicas of {name}', 'Répliques de {name}', 'Réplicas de {name}'],
  'axis-workers': ['Workers', 'Workers', 'Workers'],
  'axis-rate': ['Offered rate (requests/s)', 'Débit offert (requêtes/s)', 'Tasa ofrecida (peticiones/s)'],
  'axis-policy': ['Balancing policy', 'Politique de répartition', 'Política de reparto'],
  'axis-runs': ['Run', 'Essai', 'Prueba'],
  'user-count': [
    '{users, plural, one {# user} other {# users}}',
    '{users, plural, one {# utilisateur} other {# utilisateurs}}',
    '{users, plural, one {# usuario} other {# usuarios}}',
  ],
  'machine-cpu': ['Machine’s CPU', 'CPU de la machine', 'CPU de la máquina'],
} satisfies Record<string, Text>;

export type SweepKey = keyof typeof SWEEP_TEXTS;
export type SweepTranslate = Translate<SweepKey>;

export const sweepInEnglish: SweepTranslate = translator(SWEEP_TEXTS, 'en');
