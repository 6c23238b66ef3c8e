/** French and Spanish for the errors of Orrery itself, its runtimes and its faults. */
import type { ErrorTranslations } from './translations.ts';

export const applicationErrors = {
  'no-cluster': {
    fr: ['Aucun cluster ne tourne.', 'Démarrez-en un.'],
    es: ['No hay ningún clúster en marcha.', 'Inicie uno.'],
  },
  'cluster-running': {
    fr: ['Un cluster tourne déjà.', 'Arrêtez-le d’abord.'],
    es: ['Ya hay un clúster en marcha.', 'Deténgalo primero.'],
  },
  'unknown-node': {
    fr: ['Il n’y a pas de nœud {node}.', 'orrery ps liste les nœuds.'],
    es: ['No existe el nodo {node}.', 'orrery ps enumera los nodos.'],
  },
  'external-node': {
    fr: [
      '{node} est un programme externe : Orrery ne l’a pas démarré et ne peut pas l’arrêter.',
      'Arrêtez-le là où il a été démarré.',
    ],
    es: ['{node} es un programa externo: Orrery no lo inició y no puede detenerlo.', 'Deténgalo donde se inició.'],
  },
  'node-busy': {
    fr: ['L’état du nœud ne le permet pas.', 'Vérifiez son état, puis réessayez.'],
    es: ['El estado del nodo no lo permite.', 'Compruebe su estado y reinténtelo.'],
  },
  'task-queued': {
    fr: [
      'Aucun worker n’a pris la tâche en {seconds} s. Elle reste dans la file.',
      'Lancez un worker si aucun n’est prêt. La page Tâches montrera alors le résultat.',
    ],
    es: [
      'Ningún worker tomó la tarea en {seconds} s. Sigue en la cola.',
      'Lance un worker si no hay ninguno listo. La página Tareas mostrará entonces el resultado.',
    ],
  },
  'function-refused': {
    fr: ['La fonction ne peut pas être exécutée ainsi.', 'Rien n’a été exécuté. Voir docs/functions.md.'],
    es: ['La función no se puede ejecutar así.', 'No se ha ejecutado nada. Consulte docs/functions.md.'],
  },
  'function-failed': {
    fr: ['{file} ne se charge pas.', 'Corrigez cela, puis réessayez.'],
    es: ['{file} no se carga.', 'Corríjalo y vuelva a intentarlo.'],
  },
  'bad-fault': {
    fr: ['Panne non valide.', 'Voir docs/faults.md.'],
    es: ['Fallo no válido.', 'Consulte docs/faults.md.'],
  },
  'role-unresolved': {
    fr: ['Rôle introuvable.', 'orrery ps montre les rôles des bases répliquées.'],
    es: ['No se encontró el rol.', 'orrery ps muestra los roles de las bases replicadas.'],
  },
  'store-unhealthy': {
    fr: ['La base n’est pas saine.', 'Lisez les journaux de ses membres.'],
    es: ['La base de datos no está sana.', 'Lea los logs de sus miembros.'],
  },
  'unknown-fault': {
    fr: ['Il n’y a pas de panne {fault}.', 'orrery faults liste les pannes actives.'],
    es: ['No existe el fallo {fault}.', 'orrery faults enumera los fallos activos.'],
  },
  'fault-not-held': {
    fr: ['Le watchdog qui met fin à cette panne n’a pas démarré.', 'Rien n’a été modifié. Lancez orrery doctor.'],
    es: ['El watchdog que termina este fallo no se inició.', 'No se cambió nada. Ejecute orrery doctor.'],
  },
  'fault-not-seen': {
    fr: ['La panne n’a eu aucun effet mesurable.', 'Elle a été annulée. Vérifiez les nœuds concernés et réessayez.'],
    es: ['El fallo no tuvo ningún efecto medible.', 'Se revirtió. Compruebe los nodos afectados y reinténtelo.'],
  },
  'fault-not-possible': {
    fr: [
      'Le noyau de l’hôte Docker ne prend pas en charge cette panne.',
      'Mettez plutôt le conteneur en pause, ou arrêtez-le.',
    ],
    es: ['El núcleo del host de Docker no admite este fallo.', 'En su lugar, pause o detenga el contenedor.'],
  },
  'bad-scenario': {
    fr: ['Scénario non valide, {place}.', 'Voir docs/scenarios.md.'],
    es: ['Escenario no válido, {place}.', 'Consulte docs/scenarios.md.'],
  },
  'unknown-city': {
    fr: [
      'Aucune ville ne s’appelle {name}.',
      'Vérifiez l’orthographe, ou donnez des coordonnées. La démonstration n’a que de grandes villes.',
    ],
    es: [
      'No se conoce ninguna ciudad llamada {name}.',
      'Compruebe la ortografía, o indique coordenadas. La demostración solo tiene ciudades grandes.',
    ],
  },
  'weather-unavailable': {
    fr: ['La source météo n’est pas disponible.', 'Réessayez plus tard, ou utilisez les données de démonstration.'],
    es: ['La fuente meteorológica no está disponible.', 'Reinténtelo más tarde, o use los datos de demostración.'],
  },
  'weather-quota': {
    fr: [
      'La source météo n’accepte plus de requêtes pour cette période.',
      'Réessayez plus tard, ou utilisez les données de démonstration.',
    ],
    es: [
      'La fuente meteorológica no acepta más peticiones en este periodo.',
      'Reinténtelo más tarde, o use los datos de demostración.',
    ],
  },
  'load-refused': {
    fr: ['Un test de charge ne peut pas appeler le service météo public.', 'Testez avec source=demo.'],
    es: ['Una prueba de carga no puede llamar al servicio meteorológico público.', 'Pruebe con source=demo.'],
  },
  'unknown-role': {
    fr: ['{role} n’est pas un rôle qui peut être lancé.', 'Utilisez worker ou datanode.'],
    es: ['{role} no es un rol que se pueda lanzar.', 'Use worker o datanode.'],
  },
  'autoscaler-on': {
    fr: [
      'L’autoscaler contrôle le nombre de workers.',
      'Augmentez son minimum sur la page Autoscaling, ou désactivez-le.',
    ],
    es: ['El autoescalador controla el número de workers.', 'Suba su mínimo en la página Escalado, o desactívelo.'],
  },
  'too-many-nodes': {
    fr: ['Un cluster est limité ici à {limit} nœuds.', 'Retirez des nœuds, ou demandez-en moins.'],
    es: ['Aquí un clúster está limitado a {limit} nodos.', 'Quite nodos, o pida menos.'],
  },
  'engine-unavailable': {
    fr: ['Le runtime de conteneurs n’est pas disponible.', 'Démarrez Docker, ou lancez orrery doctor.'],
    es: ['El runtime de contenedores no está disponible.', 'Inicie Docker, o ejecute orrery doctor.'],
  },
  'host-unavailable': {
    fr: ['L’hôte {host} ne répond pas.', 'Vérifiez que l’hôte est joignable et que son démon Docker tourne.'],
    es: ['El host {host} no responde.', 'Compruebe que el host es accesible y que su demonio de Docker funciona.'],
  },
  'host-unfit': {
    fr: ['L’hôte {host} est inutilisable.', 'Corrigez cela, puis réessayez.'],
    es: ['El host {host} no se puede usar.', 'Corríjalo y reinténtelo.'],
  },
  'engine-failed': {
    fr: ['Le runtime a signalé une erreur.', 'Lancez orrery doctor.'],
    es: ['El runtime informó de un error.', 'Ejecute orrery doctor.'],
  },
  'image-build-failed': {
    fr: ['L’image n’a pas pu être construite.', 'Lancez orrery doctor ; la fenêtre montre le journal de construction.'],
    es: ['No se pudo construir la imagen.', 'Ejecute orrery doctor; la ventana muestra el log de construcción.'],
  },
  'port-taken': {
    fr: [
      'Le port {port} est utilisé par un autre programme.',
      'Arrêtez ce programme, ou choisissez un autre port. Sur macOS, le récepteur AirPlay utilise le port 5000.',
    ],
    es: [
      'Otro programa usa el puerto {port}.',
      'Detenga ese programa, o elija otro puerto. En macOS, el receptor de AirPlay usa el puerto 5000.',
    ],
  },
  'ports-exhausted': {
    fr: [
      'Tous les ports de {from} à {to} sont utilisés.',
      'Arrêtez un programme qui en utilise un, ou définissez ORRERY_PORTS=from-to.',
    ],
    es: [
      'Todos los puertos de {from} a {to} están en uso.',
      'Detenga un programa que use uno, o defina ORRERY_PORTS=from-to.',
    ],
  },
  'not-ready': {
    fr: ['{node} n’est pas devenu prêt en {ms} ms.', 'Consultez ses journaux.'],
    es: ['{node} no llegó a estar listo en {ms} ms.', 'Consulte sus logs.'],
  },
  'node-crashes': {
    fr: [
      '{node} s’est arrêté {times} fois de suite avant d’être prêt, la dernière avec le code {exitCode}. Dernières lignes du journal : {log}',
      'Consultez ses journaux, ou lancez orrery doctor.',
    ],
    es: [
      '{node} terminó {times} veces seguidas antes de estar listo, la última con el código {exitCode}. Últimas líneas del log: {log}',
      'Consulte sus logs, o ejecute orrery doctor.',
    ],
  },
  'home-unwritable': {
    fr: [
      'Impossible d’écrire dans le dossier de données.',
      'Libérez de l’espace disque, ou faites pointer ORRERY_HOME vers un dossier accessible en écriture.',
    ],
    es: [
      'No se puede escribir en la carpeta de datos.',
      'Libere espacio en disco, o apunte ORRERY_HOME a una carpeta con permiso de escritura.',
    ],
  },
  'load-running': {
    fr: [
      'Un test de charge est déjà en cours.',
      'Attendez sa fin, ou arrêtez-le sur la page Charge ou avec orrery load --stop.',
    ],
    es: [
      'Ya hay una prueba de carga en curso.',
      'Espere a que termine, o deténgala en la página Carga o con orrery load --stop.',
    ],
  },
  'no-load': {
    fr: ['Aucun test de charge n’est en cours.', 'Démarrez-en un.'],
    es: ['No hay ninguna prueba de carga en curso.', 'Inicie una.'],
  },
  'remote-target': {
    fr: [
      '{host} n’est pas cette machine.',
      'Ne testez que vos propres systèmes. Pour l’autoriser, saisissez l’hôte dans la fenêtre ou utilisez --allow-remote.',
    ],
    es: [
      '{host} no es esta máquina.',
      'Pruebe solo sistemas propios. Para permitirlo, escriba el host en la ventana o use --allow-remote.',
    ],
  },
  'node-down': {
    fr: ['{node} est arrêté : rien n’a été envoyé.', 'Relancez-le, s’il ne revient pas de lui-même.'],
    es: ['{node} está caído, así que no se envió nada.', 'Reláncelo si no vuelve por sí solo.'],
  },
  'update-failed': {
    fr: ['La mise à jour n’a pas pu être téléchargée.', 'Rien n’a été installé. Réessayez plus tard.'],
    es: ['No se pudo descargar la actualización.', 'No se instaló nada. Reinténtelo más tarde.'],
  },
  'panel-running': {
    fr: [
      'Une autre instance d’Orrery (processus {pid}) utilise le même dossier de données.',
      'Utilisez cette instance, ou faites pointer ORRERY_HOME vers un autre dossier.',
    ],
    es: [
      'Otra instancia de Orrery (proceso {pid}) usa la misma carpeta de datos.',
      'Use esa instancia, o apunte ORRERY_HOME a otra carpeta.',
    ],
  },
  'panel-absent': {
    fr: ['Orrery ne tourne pas.', 'Démarrez-le avec orrery up.'],
    es: ['Orrery no está en marcha.', 'Inícielo con orrery up.'],
  },
  'journal-failed': {
    fr: [
      'Impossible d’écrire le journal.',
      'Vérifiez que le dossier de données est accessible en écriture et que son disque a de la place. Le cluster continue de tourner.',
    ],
    es: [
      'No se puede escribir el diario.',
      'Compruebe que la carpeta de datos admite escritura y que su disco tiene espacio. El clúster sigue en marcha.',
    ],
  },
  'panel-ended': {
    fr: [
      'Orrery s’est arrêté avant la fin de l’opération.',
      'Redémarrez-le avec orrery up : il reprend un cluster qui tourne encore.',
    ],
    es: [
      'Orrery terminó antes de completar la operación.',
      'Reinícielo con orrery up: retoma un clúster que siga en marcha.',
    ],
  },
  disconnected: {
    fr: ['La connexion à Orrery a été perdue.', 'Elle se rétablit automatiquement.'],
    es: ['Se perdió la conexión con Orrery.', 'Se restablece automáticamente.'],
  },
  'no-session': {
    fr: [
      'Ce navigateur n’est pas connecté.',
      'Un lien ne sert qu’une fois. Lancez `orrery link` pour en obtenir un autre.',
    ],
    es: [
      'Este navegador no ha iniciado sesión.',
      'Un enlace sirve una sola vez. Ejecute `orrery link` para obtener otro.',
    ],
  },
  'foreign-origin': {
    fr: ['L’origine {origin} n’a pas accès à Orrery.', 'Ouvrez le lien qu’orrery a affiché.'],
    es: ['El origen {origin} no tiene acceso a Orrery.', 'Abra el enlace que mostró orrery.'],
  },
  'bad-recording': {
    fr: ['Cet enregistrement ne peut pas être lu.', 'Choisissez un fichier écrit par orrery record.'],
    es: ['Esta grabación no se puede reproducir.', 'Elija un archivo escrito por orrery record.'],
  },
  recorded: {
    fr: ['Ceci est un enregistrement : rien ne tourne.', 'Fermez-le, puis démarrez un cluster.'],
    es: ['Esto es una grabación: no hay nada en marcha.', 'Ciérrela e inicie un clúster.'],
  },
  'foreign-host': {
    fr: [
      'L’hôte {host} n’est pas autorisé.',
      'Utilisez localhost ou une adresse IP, ou ajoutez l’hôte à ORRERY_ALLOWED_HOSTS.',
    ],
    es: [
      'El host {host} no está permitido.',
      'Use localhost o una dirección IP, o añada el host a ORRERY_ALLOWED_HOSTS.',
    ],
  },
  'foreign-page': {
    fr: [
      'Les pages de {origin} n’ont pas le droit d’appeler ce cluster.',
      'Utilisez la fenêtre d’Orrery, ou un client hors du navigateur.',
    ],
    es: [
      'Las páginas de {origin} no pueden llamar a este clúster.',
      'Use la ventana de Orrery, o un cliente fuera del navegador.',
    ],
  },
  'bad-usage': {
    fr: ['Valeur non valide.', 'Voir --help.'],
    es: ['Valor no válido.', 'Consulte --help.'],
  },
} satisfies Partial<ErrorTranslations>;
