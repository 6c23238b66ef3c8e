/** French and Spanish for the errors of Compose projects and their databases. */
import type { ErrorTranslations } from './translations.ts';

export const projectErrors = {
  'container-gone': {
    fr: ['Le conteneur {container} ne tourne pas.', 'Démarrez-le, puis réessayez.'],
    es: ['El contenedor {container} no está en marcha.', 'Inícielo y reinténtelo.'],
  },
  'no-own-network': {
    fr: [
      '{container} utilise le réseau de l’hôte : ses connexions ne se distinguent pas de celles des autres programmes.',
      'Ses journaux, sa charge et son cycle de vie restent disponibles. Retirez network_mode: host pour voir ses connexions.',
    ],
    es: [
      '{container} usa la red del host, así que sus conexiones no se distinguen de las de otros programas.',
      'Sus logs, su carga y su ciclo de vida están disponibles. Quite network_mode: host para ver sus conexiones.',
    ],
  },
  'tap-refused': {
    fr: [
      'Le trafic de {container} ne peut pas être observé.',
      'Autorisez NET_ADMIN et NET_RAW pour les conteneurs. Les autres fonctions s’en passent.',
    ],
    es: [
      'No se puede observar el tráfico de {container}.',
      'Permita NET_ADMIN y NET_RAW a los contenedores. Las demás funciones no los necesitan.',
    ],
  },
  'outside-not-blocked': {
    fr: [
      'Les appels qui sortent du projet ne peuvent pas être bloqués.',
      'Dirigez l’application vers un simulacre, comme un faux serveur de messagerie, et lancez sans le blocage.',
    ],
    es: [
      'No se pueden bloquear las llamadas que salen del proyecto.',
      'Dirija la aplicación a un doble de prueba, como un servidor de correo falso, y ejecute sin el bloqueo.',
    ],
  },
  'sandbox-refused': {
    fr: [
      '{project} ne peut pas être testé sur une copie.',
      'Changez cela, ou arrêtez le service si le test n’en a pas besoin. --in-place teste les pannes sur le projet lui-même.',
    ],
    es: [
      '{project} no se puede probar en una copia.',
      'Cambie eso, o detenga el servicio si la prueba no lo necesita. --in-place prueba las caídas en el propio proyecto.',
    ],
  },
  'stop-not-accepted': {
    fr: [
      'Ce moteur doit arrêter {project} pour le copier.',
      'Arrêtez le projet vous-même, ou acceptez cela avec --yes.',
    ],
    es: ['Este motor tiene que detener {project} para copiarlo.', 'Detenga usted el proyecto, o acéptelo con --yes.'],
  },
  'sandbox-failed': {
    fr: ['La copie n’a pas pu être créée.', 'Corrigez la cause et réessayez.'],
    es: ['No se pudo crear la copia.', 'Corrija la causa e inténtelo de nuevo.'],
  },
  'original-not-started': {
    fr: [
      '{project} n’est plus comme avant le test.',
      'Vérifiez ses données, puis lancez docker compose up -d. Si le test de fumée en est la cause, faites-lui appeler docker par le PATH.',
    ],
    es: [
      '{project} no está como antes de la prueba.',
      'Revise sus datos y ejecute docker compose up -d. Si lo causó la prueba de humo, haga que llame a docker a través de PATH.',
    ],
  },
  'project-not-found': {
    fr: [
      'Il n’y a pas de projet Compose à {path}.',
      'Indiquez un dossier qui contient un compose.yaml, ou le nom d’un projet qui tourne.',
    ],
    es: [
      'No hay ningún proyecto de Compose en {path}.',
      'Indique una carpeta con un compose.yaml, o el nombre de un proyecto en marcha.',
    ],
  },
  'project-unclear': {
    fr: ['{path} contient plusieurs projets Compose : {places}.', 'Indiquez l’un d’eux.'],
    es: ['{path} contiene varios proyectos de Compose: {places}.', 'Indique uno de ellos.'],
  },
  'project-ambiguous': {
    fr: [
      'Le projet que désigne {path} est ambigu : Compose le nomme {name}, mais c’est {running} qui tourne depuis ce dossier.',
      'Indiquez le projet qui tourne par son nom plutôt que par son chemin. Pour démarrer aussi {name}, définissez COMPOSE_PROJECT_NAME={name}.',
    ],
    es: [
      'No está claro a qué proyecto se refiere {path}: Compose lo llama {name}, pero desde allí se ejecuta {running}.',
      'Indique el proyecto en marcha por su nombre y no por su ruta. Para iniciar también {name}, defina COMPOSE_PROJECT_NAME={name}.',
    ],
  },
  'profiles-needed': {
    fr: ['Chaque service du projet a un profil : {profiles}.', 'Ouvrez-le avec les profils dont vous avez besoin.'],
    es: ['Todos los servicios del proyecto tienen un perfil: {profiles}.', 'Ábralo con los perfiles que necesite.'],
  },
  'hook-failed': {
    fr: [
      'Un hook {hook} de {node} s’est terminé avec le code {exitCode}.',
      'Corrigez le hook dans le fichier Compose. Il fait aussi échouer docker compose restart.',
    ],
    es: [
      'Un hook {hook} de {node} terminó con el código {exitCode}.',
      'Corrija el hook en el archivo de Compose. También hace fallar docker compose restart.',
    ],
  },
  'port-fixed': {
    fr: [
      '{service} publie le port {port} de l’hôte, qu’un seul conteneur peut occuper.',
      'N’indiquez que le port du conteneur, comme ports: ["80"], ou une plage de ports.',
    ],
    es: [
      '{service} publica el puerto {port} del host, que solo puede ocupar un contenedor.',
      'Indique solo el puerto del contenedor, como ports: ["80"], o un rango de puertos.',
    ],
  },
  'project-open': {
    fr: ['Un projet Compose est déjà ouvert.', 'Fermez-le d’abord.'],
    es: ['Ya hay un proyecto de Compose abierto.', 'Ciérrelo primero.'],
  },
  'project-name-taken': {
    fr: [
      'Un autre projet nommé {name} tourne, depuis {folder}.',
      'Arrêtez-le, ou renommez ce projet : ajoutez une ligne comme "name: shop-2" à son fichier Compose.',
    ],
    es: [
      'Otro proyecto llamado {name} está en marcha, desde {folder}.',
      'Deténgalo, o cambie el nombre de este proyecto: añada una línea como "name: shop-2" a su archivo de Compose.',
    ],
  },
  'request-not-seen': {
    fr: [
      'La requête vers {url} n’a été vue par aucun service du projet.',
      'Vérifiez que l’adresse est un port publié du projet et n’utilise pas TLS.',
    ],
    es: [
      'La petición a {url} no se vio en ningún servicio del proyecto.',
      'Compruebe que la dirección es un puerto publicado del proyecto y no usa TLS.',
    ],
  },
  'no-traffic': {
    fr: [
      '{project} n’a pas de trafic à mesurer entre ses services.',
      "Envoyez du trafic pendant le test, ou indiquez une requête qui fait qu’un service en appelle un autre : --request 'GET web:8000/orders'.",
    ],
    es: [
      '{project} no tiene tráfico que medir entre sus servicios.',
      "Envíe tráfico durante la prueba, o indique una petición con la que un servicio llame a otro: --request 'GET web:8000/orders'.",
    ],
  },
  'project-unwell': {
    fr: ['Le projet n’est pas sain.', 'Corrigez cela d’abord. Le journal du service peut en montrer la cause.'],
    es: ['El proyecto no está sano.', 'Corríjalo primero. El log del servicio puede mostrar la causa.'],
  },
  'run-in-progress': {
    fr: ['Un test est déjà en cours.', 'Attendez sa fin, ou arrêtez-le.'],
    es: ['Ya hay una prueba en curso.', 'Espere a que termine, o deténgalo.'],
  },
  'no-project': {
    fr: ['Aucun projet Compose n’est ouvert.', 'Ouvrez-en un.'],
    es: ['No hay ningún proyecto de Compose abierto.', 'Abra uno.'],
  },
  'compose-absent': {
    fr: [
      'Ni docker compose ni docker-compose n’est installé.',
      'Installez le plugin Docker Compose. Les projets qui tournent s’ouvrent sans lui.',
    ],
    es: [
      'No está instalado ni docker compose ni docker-compose.',
      'Instale el plugin Docker Compose. Los proyectos en marcha se abren sin él.',
    ],
  },
  'compose-slow': {
    fr: [
      '{command} est installé, mais n’a pas répondu en {seconds} s.',
      'Réessayez quand cette machine est moins chargée.',
    ],
    es: [
      '{command} está instalado, pero no respondió en {seconds} s.',
      'Reinténtelo cuando esta máquina esté menos ocupada.',
    ],
  },
  'compose-outdated': {
    fr: [
      'Compose {version} n’accepte pas le projet.',
      'Le projet demande peut-être un Compose plus récent. Mettez Docker à jour, ou installez le dernier plugin Compose.',
    ],
    es: [
      'Compose {version} no acepta el proyecto.',
      'Puede que el proyecto necesite un Compose más reciente. Actualice Docker, o instale el último plugin de Compose.',
    ],
  },
  'env-file-missing': {
    fr: ['Le projet n’a pas de {file} : Compose a échoué.', 'Copiez {example} sous ce nom, et vérifiez ses valeurs.'],
    es: ['El proyecto no tiene {file}, así que Compose falló.', 'Copie {example} con ese nombre y revise sus valores.'],
  },
  'registry-unreachable': {
    fr: [
      'Le registre d’une image est injoignable.',
      'Vérifiez le réseau et le proxy de Docker, puis rouvrez le projet.',
    ],
    es: [
      'No se puede acceder al registro de una imagen.',
      'Compruebe la red y el proxy de Docker, y vuelva a abrir el proyecto.',
    ],
  },
  'compose-failed': {
    fr: ['Compose a échoué.', 'Corrigez le projet, puis rouvrez-le.'],
    es: ['Compose falló.', 'Corrija el proyecto y vuelva a abrirlo.'],
  },
  'compose-cancelled': {
    fr: ['Compose a été annulé.', 'Rouvrez le projet.'],
    es: ['Compose se canceló.', 'Vuelva a abrir el proyecto.'],
  },
  'store-client-failed': {
    fr: ['Le client de base de données d’Orrery a échoué.', 'Réessayez, ou lancez orrery doctor.'],
    es: ['El cliente de bases de datos de Orrery falló.', 'Reinténtelo, o ejecute orrery doctor.'],
  },
  'store-call-failed': {
    fr: [
      'Une requête à la base a échoué.',
      'Consultez ses journaux, et vérifiez que l’utilisateur peut lire son état et écrire des données.',
    ],
    es: [
      'Falló una petición a la base de datos.',
      'Consulte sus logs, y compruebe que el usuario puede leer su estado y escribir datos.',
    ],
  },
  'no-replicated-store': {
    fr: [
      '{project} n’a pas de base répliquée.',
      'Il faut Redis, Valkey, etcd, PostgreSQL ou MongoDB avec des répliques. Voir examples/redis-sentinel.',
    ],
    es: [
      '{project} no tiene ninguna base de datos replicada.',
      'Necesita Redis, Valkey, etcd, PostgreSQL o MongoDB con réplicas. Consulte examples/redis-sentinel.',
    ],
  },
  'store-unsupported': {
    fr: ['La base de {nodes} n’est pas encore prise en charge.', 'docs/failover.md liste ce qui est pris en charge.'],
    es: ['Aún no se admite la base de datos de {nodes}.', 'docs/failover.md enumera lo que se admite.'],
  },
  'store-login-failed': {
    fr: [
      '{product} dans {nodes} a refusé la connexion.',
      'Donnez le mot de passe avec --password ou ORRERY_STORE_PASSWORD, et l’utilisateur avec --user. Redis Sentinel peut demander --sentinel-password.',
    ],
    es: [
      '{product} en {nodes} rechazó el inicio de sesión.',
      'Indique la contraseña con --password u ORRERY_STORE_PASSWORD, y el usuario con --user. Redis Sentinel puede necesitar --sentinel-password.',
    ],
  },
  'store-not-ready': {
    fr: [
      'Le cluster n’est pas prêt pour un basculement.',
      'Aucune panne n’a été injectée. Consultez les journaux de ses membres.',
    ],
    es: [
      'El clúster no está listo para una conmutación por error.',
      'No se inyectó ningún fallo. Consulte los logs de sus miembros.',
    ],
  },
  'consent-required': {
    fr: [
      '{product} dans {nodes} contient des données qu’Orrery n’a pas écrites. Le test provoque exprès des basculements : des écritures de votre application peuvent être perdues, et un primaire sans persistance peut vider ses répliques.',
      'Testez une copie, ou acceptez le risque avec --yes.',
    ],
    es: [
      '{product} en {nodes} contiene datos que Orrery no escribió. La prueba provoca conmutaciones por error a propósito: pueden perderse escrituras de su aplicación, y un primario sin persistencia puede vaciar sus réplicas.',
      'Pruebe una copia, o acepte el riesgo con --yes.',
    ],
  },
} satisfies Partial<ErrorTranslations>;
