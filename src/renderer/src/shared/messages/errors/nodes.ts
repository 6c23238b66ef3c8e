/** French and Spanish for the errors that the nodes of a cluster raise. */
import type { ErrorTranslations } from './translations.ts';

export const nodeErrors = {
  'bad-request': {
    fr: ['La requête n’est pas valide.', 'Corrigez la requête et réessayez.'],
    es: ['La petición no es válida.', 'Corrija la petición y reinténtelo.'],
  },
  'bad-json': {
    fr: ['Le corps n’est pas du JSON valide.', 'Envoyez un corps JSON.'],
    es: ['El cuerpo no es JSON válido.', 'Envíe un cuerpo JSON.'],
  },
  'bad-expression': {
    fr: ['Ce n’est pas une expression.', 'N’utilisez que des chiffres, + - * / ( ) . et des espaces.'],
    es: ['Esto no es una expresión.', 'Use solo dígitos, + - * / ( ) . y espacios.'],
  },
  'bad-key': {
    fr: ['La clé de l’enregistrement n’est pas valide.', 'Utilisez de 1 à 512 octets d’UTF-8.'],
    es: ['La clave del registro no es válida.', 'Use de 1 a 512 bytes de UTF-8.'],
  },
  'not-found': {
    fr: ['L’élément demandé n’existe pas.', 'Vérifiez son nom.'],
    es: ['El elemento solicitado no existe.', 'Compruebe su nombre.'],
  },
  'unknown-path': {
    fr: ['{path} n’existe pas.', 'Utilisez un autre chemin.'],
    es: ['{path} no existe.', 'Utilice otra ruta.'],
  },
  'method-not-allowed': {
    fr: ['{method} n’est pas permis ici.', 'Utilisez {allow}.'],
    es: ['{method} no se permite aquí.', 'Utilice {allow}.'],
  },
  conflict: {
    fr: ['Conflit.', 'Utilisez un autre identifiant ou nom, ou résolvez le conflit.'],
    es: ['Conflicto.', 'Use otro identificador o nombre, o resuelva el conflicto.'],
  },
  'unsupported-encoding': {
    fr: ['Content-Encoding {encoding} n’est pas pris en charge.', 'Envoyez le contenu sans Content-Encoding.'],
    es: ['No se admite Content-Encoding {encoding}.', 'Envíe el contenido sin Content-Encoding.'],
  },
  'precondition-failed': {
    fr: ['L’enregistrement est à la version {version}.', 'Relisez-le et réessayez avec son ETag.'],
    es: ['El registro está en la versión {version}.', 'Vuelva a leerlo y reinténtelo con su ETag.'],
  },
  'too-large': {
    fr: ['Le corps dépasse {limit} octets.', 'Envoyez un corps plus petit.'],
    es: ['El cuerpo supera {limit} bytes.', 'Envíe un cuerpo más pequeño.'],
  },
  unprocessable: {
    fr: ['Le corps n’a pas la structure attendue.', 'Voir le schéma dans /docs.'],
    es: ['El cuerpo no tiene la estructura esperada.', 'Consulte el esquema en /docs.'],
  },
  'too-many': {
    fr: ['Limite atteinte ({limit}).', 'Réessayez dans {retryAfterS} s.'],
    es: ['Límite alcanzado ({limit}).', 'Reinténtelo en {retryAfterS} s.'],
  },
  internal: {
    fr: ['Erreur interne.', 'Consultez les journaux de {node}.'],
    es: ['Error interno.', 'Consulte los logs de {node}.'],
  },
  'already-registered': {
    fr: [
      'Le worker à {url} est déjà enregistré, sous {slave_id}.',
      'Utilisez cet identifiant, ou arrêtez le worker et attendez que son inscription expire.',
    ],
    es: [
      'El worker en {url} ya está registrado, como {slave_id}.',
      'Use ese identificador, o detenga el worker y espere a que caduque su inscripción.',
    ],
  },
  'external-unhealthy': {
    fr: [
      'GET {url}/health n’a pas répondu 200.',
      'Démarrez d’abord le worker, à une adresse que le cluster peut joindre. GET /health doit renvoyer 200.',
    ],
    es: [
      'GET {url}/health no respondió 200.',
      'Inicie antes el worker, en una dirección accesible para el clúster. GET /health debe devolver 200.',
    ],
  },
  'external-refused': {
    fr: [
      'POST {url}/register-slave-api/{slave_id} n’a pas répondu 200.',
      'Le worker doit accepter son identifiant sur POST /register-slave-api/<id> et renvoyer 200.',
    ],
    es: [
      'POST {url}/register-slave-api/{slave_id} no respondió 200.',
      'El worker debe aceptar su identificador en POST /register-slave-api/<id> y devolver 200.',
    ],
  },
  unauthorized: {
    fr: [
      'Le secret du cluster est absent ou faux.',
      'Seuls Orrery et les nœuds de ce cluster peuvent faire cet appel.',
    ],
    es: [
      'El secreto del clúster falta o es incorrecto.',
      'Solo Orrery y los nodos de este clúster pueden hacer esta llamada.',
    ],
  },
  starting: {
    fr: ['{node} démarre encore.', 'Réessayez dans un instant.'],
    es: ['{node} aún se está iniciando.', 'Reinténtelo en un momento.'],
  },
  overloaded: {
    fr: ['Les workers sont surchargés.', 'Réessayez dans {retryAfterS} s.'],
    es: ['Los workers están sobrecargados.', 'Reinténtelo en {retryAfterS} s.'],
  },
  'worker-lost': {
    fr: [
      '{worker} a été perdu pendant la tâche, qui n’est pas retentée.',
      'Ne réessayez que si la tâche est idempotente ou porte un identifiant choisi par vous.',
    ],
    es: [
      '{worker} se perdió durante la tarea, que no se reintenta.',
      'Reinténtelo solo si la tarea es idempotente o tiene un identificador elegido por usted.',
    ],
  },
  'no-worker': {
    fr: ['Aucun worker n’est prêt.', 'Lancez un worker, ou mettez la tâche en file.'],
    es: ['Ningún worker está listo.', 'Lance un worker, o ponga la tarea en cola.'],
  },
  'no-primary': {
    fr: [
      'Aucun primaire n’est disponible pour cet enregistrement.',
      'Attendez la prochaine vue, ou ajoutez un datanode.',
    ],
    es: ['No hay un primario disponible para este registro.', 'Espere a la próxima vista, o añada un datanode.'],
  },
  'views-lost': {
    fr: [
      'Le headnode a perdu son disque et attend les rapports de blocs de {nodes}.',
      'Démarrez ces datanodes ; s’ils sont perdus pour de bon, POST /control/unsafe-recovery.',
    ],
    es: [
      'El headnode perdió su disco y espera los informes de bloques de {nodes}.',
      'Inicie esos datanodes; si se perdieron para siempre, POST /control/unsafe-recovery.',
    ],
  },
  'record-corrupt': {
    fr: [
      'La seule réplique de {key} a une somme de contrôle fausse sur {node}.',
      'Réécrivez l’enregistrement, ou restaurez un datanode qui a une réplique saine.',
    ],
    es: [
      'La única réplica de {key} tiene una suma de control incorrecta en {node}.',
      'Escriba de nuevo el registro, o restaure un datanode con una réplica sana.',
    ],
  },
  'too-few-replicas': {
    fr: [
      'Pas assez de répliques : une écriture demande {need} datanodes, et la vue en a {have}.',
      'Lancez ou relancez un datanode.',
    ],
    es: [
      'Faltan réplicas: una escritura necesita {need} datanodes, y la vista tiene {have}.',
      'Lance o relance un datanode.',
    ],
  },
  'outcome-unknown': {
    fr: [
      'Aucune réponse n’est arrivée. La requête a pu prendre effet, ou non.',
      'Vérifiez le résultat avant de réessayer.',
    ],
    es: [
      'No llegó ninguna respuesta. La petición pudo surtir efecto o no.',
      'Compruebe el resultado antes de reintentarlo.',
    ],
  },
  'deadline-exceeded': {
    fr: ['Aucun résultat en {ms} ms.', 'Cherchez la tâche par son identifiant.'],
    es: ['Sin resultado en {ms} ms.', 'Busque la tarea por su identificador.'],
  },
  unreachable: {
    fr: ['{peer} est injoignable ; rien n’a été envoyé.', 'Réessayez dans un instant.'],
    es: ['{peer} no es accesible; no se envió nada.', 'Reinténtelo en un momento.'],
  },
  'clock-ahead': {
    fr: ['L’horloge de {node} avance de {aheadMs} ms.', 'Réglez son horloge.'],
    es: ['El reloj de {node} adelanta {aheadMs} ms.', 'Ajuste su reloj.'],
  },
  'protocol-mismatch': {
    fr: [
      'Le pair utilise le protocole {theirs}, ce nœud le protocole {ours}.',
      'Utilisez la même version d’Orrery sur tous les nœuds.',
    ],
    es: [
      'El par usa el protocolo {theirs}, este nodo el {ours}.',
      'Use la misma versión de Orrery en todos los nodos.',
    ],
  },
  'wrong-cluster': {
    fr: ['Le pair appartient au cluster {theirs}, pas à {ours}.', 'Vérifiez sa configuration.'],
    es: ['El par pertenece al clúster {theirs}, no a {ours}.', 'Compruebe su configuración.'],
  },
  'bad-config': {
    fr: ['La configuration n’est pas valide.', 'Corrigez la variable d’environnement.'],
    es: ['La configuración no es válida.', 'Corrija la variable de entorno.'],
  },
  'disk-full': {
    fr: [
      'Le disque de {node} est plein.',
      'Supprimez des enregistrements ou libérez de l’espace ; rien de confirmé n’a été perdu.',
    ],
    es: ['El disco de {node} está lleno.', 'Elimine registros o libere espacio; no se perdió nada confirmado.'],
  },
  'store-full': {
    fr: ['{node} a atteint sa limite de mémoire.', 'Supprimez des enregistrements.'],
    es: ['{node} alcanzó su límite de memoria.', 'Elimine registros.'],
  },
  'log-corrupt': {
    fr: ['Le journal de {node} est corrompu.', 'Restaurez le volume, ou retirez le nœud et laissez-le être réparé.'],
    es: ['El log de {node} está corrupto.', 'Restaure el volumen, o quite el nodo y deje que se repare.'],
  },
  'last-copies': {
    fr: [
      'Le volume de {node} est corrompu, et certains de ses enregistrements n’ont pas d’autre réplique disponible.',
      'Rien n’a été modifié. Démarrez les autres datanodes, ou restaurez le volume.',
    ],
    es: [
      'El volumen de {node} está corrupto, y algunos de sus registros no tienen otra réplica disponible.',
      'No se cambió nada. Inicie los otros datanodes, o restaure el volumen.',
    ],
  },
  'format-unknown': {
    fr: [
      'Ces données ont la version de format {version} ; cette version d’Orrery lit jusqu’à {newest}.',
      'Ouvrez-le avec la version qui l’a écrit, ou une plus récente. Rien n’a été modifié.',
    ],
    es: [
      'Estos datos tienen la versión de formato {version}; esta versión de Orrery lee hasta la {newest}.',
      'Ábralo con la versión que lo escribió, o una posterior. No se cambió nada.',
    ],
  },
} satisfies Partial<ErrorTranslations>;
