/** Messages about learned requests, in English, French and Spanish. Stored reports refer to some of them. */
import type { Text } from '../../../shared/texts.ts';

export const learningTexts = {
  'resilience.learn.start': ['Learn requests', 'Apprendre les requêtes', 'Aprender peticiones'],
  'resilience.learn.done': ['Done', 'Terminé', 'Listo'],
  'resilience.learn.forget': ['Forget', 'Oublier', 'Olvidar'],
  'resilience.learn.list': ['Learned requests', 'Requêtes apprises', 'Peticiones aprendidas'],
  'resilience.learn.use': ['Use the application at', 'Utilisez l’application sur', 'Use la aplicación en'],
  'resilience.learn.trying': ['Trying the requests', 'Essai des requêtes', 'Probando las peticiones'],
  'resilience.learn.waiting': [
    'Waiting for the application',
    'En attente de l’application',
    'Esperando a la aplicación',
  ],
  'resilience.learn.log-in': ['Log in again', 'Se reconnecter', 'Volver a iniciar sesión'],
  'resilience.learn.skip': ['Skip', 'Ignorer', 'Omitir'],
  'resilience.learn.needs-login': [
    'The requests need a new login. Log in, and repeat any chosen write',
    'Les requêtes ont besoin d’une nouvelle session. Connectez-vous, et refaites les écritures choisies',
    'Las peticiones necesitan una sesión nueva. Inicie sesión y repita las escrituras elegidas',
  ],
  'resilience.learn.reaches': ['reaches {names}', 'atteint {names}', 'llega a {names}'],
  'resilience.learn.shallow': ['reaches no other service', 'n’atteint aucun autre service', 'no llega a otro servicio'],
  'resilience.learn.stores': [
    'looks like a read, but changes data: {names}',
    'ressemble à une lecture, mais modifie les données : {names}',
    'parece una lectura, pero cambia datos: {names}',
  ],
  'resilience.learn.leaves': [
    'looks like a read, but may send mail or spend credit',
    'ressemble à une lecture, mais peut envoyer des courriels ou dépenser du crédit',
    'parece una lectura, pero puede enviar correos o gastar crédito',
  ],
  'resilience.learn.outside': [
    'calls {host}, outside the project',
    'appelle {host}, hors du projet',
    'llama a {host}, fuera del proyecto',
  ],
  'resilience.learn.recipient': [
    'mail addresses get the domain example.com',
    'les adresses e-mail prennent le domaine example.com',
    'las direcciones de correo usan el dominio example.com',
  ],
  'resilience.learn.not-repeated': [
    'Not tested under continuous traffic, because the application rejected the copies: {names}',
    'Non testé sous trafic continu, car l’application a rejeté les copies : {names}',
    'Sin probar con tráfico continuo, porque la aplicación rechazó las copias: {names}',
  ],
  'resilience.learn.only-steps': [
    'Sent only to prepare {label}, and not judged under continuous traffic: {names}. For a verdict, allow them without that write',
    'Envoyé seulement pour préparer {label}, sans être évalué sous trafic continu : {names}. Pour un verdict, autorisez-les sans cette écriture',
    'Enviado solo para preparar {label}, sin evaluar con tráfico continuo: {names}. Para un veredicto, permítalas sin esa escritura',
  ],
  'resilience.learn.too-many': [
    'Not tested, because a run repeats at most {limit} writes: {names}',
    'Non testé, car un test répète au plus {limit} écritures : {names}',
    'Sin probar, porque una prueba repite como máximo {limit} escrituras: {names}',
  ],
  'resilience.note.forgotten-query': [
    'The server forgot the persisted query of {names} at a restart, so the remaining checks were not run. Send the request with its document',
    'Le serveur a oublié la requête persistée de {names} au redémarrage ; les autres vérifications n’ont pas eu lieu. Envoyez la requête avec son document',
    'El servidor olvidó la consulta persistida de {names} al reiniciarse; las demás comprobaciones se omitieron. Envíe la petición con su documento',
  ],
  'resilience.learn.prepared': [
    'copies are prepared before each fault, which can take a minute',
    'les copies sont préparées avant chaque panne, ce qui peut prendre une minute',
    'las copias se preparan antes de cada fallo, lo que puede tardar un minuto',
  ],
  'resilience.learn.exclusive': [
    'only one copy can be prepared at a time, so its steps meet the faults too',
    'une seule copie peut être préparée à la fois : ses étapes subissent aussi les pannes',
    'solo se puede preparar una copia a la vez, así que sus pasos también sufren los fallos',
  ],
  'resilience.learn.not-prepared': [
    'Too few copies of a write were prepared, because {step} failed',
    'Trop peu de copies d’une écriture ont été préparées, car {step} a échoué',
    'Se prepararon muy pocas copias de una escritura porque {step} falló',
  ],
  'resilience.learn.exited': [
    '{service} has exited with code {code}',
    '{service} s’est arrêté avec le code {code}',
    '{service} terminó con el código {code}',
  ],
  'resilience.learn.rejected.step': [
    'step {number} of {of}, {request}, was rejected',
    'l’étape {number} sur {of}, {request}, a été rejetée',
    'el paso {number} de {of}, {request}, fue rechazado',
  ],
  'resilience.learn.rejected.body': [
    'a copy got {status}, but its body reports a failure',
    'une copie a reçu {status}, mais son corps signale un échec',
    'una copia recibió {status}, pero su cuerpo indica un fallo',
  ],
  'resilience.learn.rejected.redirect': [
    'a copy was redirected to another page than the original',
    'une copie a été redirigée vers une autre page que l’original',
    'una copia fue redirigida a otra página que el original',
  ],
  'resilience.learn.rejected.no-value': [
    'a copy got {status}, but not the value that a later step needs',
    'une copie a reçu {status}, mais pas la valeur requise par une étape suivante',
    'una copia recibió {status}, pero no el valor que necesita un paso posterior',
  ],
  'resilience.learn.rejected.throttled': [
    'a copy got {status}: a rate limit is used up; raise it for tests',
    'une copie a reçu {status} : une limite de débit est atteinte ; relevez-la pour les tests',
    'una copia recibió {status}: se agotó un límite de peticiones; auméntelo en las pruebas',
  ],
  'resilience.learn.rejected.no-response': [
    'a copy got no response',
    'une copie est restée sans réponse',
    'una copia no obtuvo respuesta',
  ],
  'resilience.learn.rejected.logged-out': [
    'a copy got {status}, because a logout ended its session; stay logged in',
    'une copie a reçu {status}, car une déconnexion a fermé sa session ; restez connecté',
    'una copia recibió {status} porque se cerró su sesión; no cierre la sesión',
  ],
  'resilience.learn.rejected.session': [
    'a copy got {status}: its credentials have expired, or work only once',
    'une copie a reçu {status} : ses identifiants ont expiré, ou ne servent qu’une fois',
    'una copia recibió {status}: sus credenciales han caducado o solo sirven una vez',
  ],
  'resilience.learn.rejected.token': [
    'a copy got {status}, probably because its token works only once; use the API, or turn such tokens off for tests',
    'une copie a reçu {status}, sans doute car son jeton ne sert qu’une fois ; passez par l’API, ou désactivez ces jetons pour les tests',
    'una copia recibió {status}, quizá porque su token solo sirve una vez; use la API o desactive esos tokens en las pruebas',
  ],
  'resilience.learn.rejected.gone': [
    'a copy got {status}: what it addresses no longer exists',
    'une copie a reçu {status} : sa cible n’existe plus',
    'una copia recibió {status}: su destino ya no existe',
  ],
  'resilience.learn.rejected.duplicate': [
    'a copy got {status}: a field must be unique, or names an old version',
    'une copie a reçu {status} : un champ doit être unique, ou désigne une ancienne version',
    'una copia recibió {status}: un campo debe ser único o indica una versión antigua',
  ],
  'resilience.learn.rejected.status': [
    'a copy got {status}, and the original {original}',
    'une copie a reçu {status}, et l’original {original}',
    'una copia recibió {status}, y el original {original}',
  ],
  'resilience.learn.unreached': [
    'No chosen request reaches {names}',
    'Aucune requête choisie n’atteint {names}',
    'Ninguna petición elegida llega a {names}',
  ],
  'resilience.learn.left-out': [
    'Left out: static files {static}, streams {stream}, logins and logouts {login}, failures and redirects {unsuccessful}, too large or too many {excess}',
    'Écartés : fichiers statiques {static}, flux {stream}, connexions et déconnexions {login}, échecs et redirections {unsuccessful}, trop grandes ou trop nombreuses {excess}',
    'Descartados: archivos estáticos {static}, flujos {stream}, inicios y cierres de sesión {login}, fallos y redirecciones {unsuccessful}, demasiado grandes o numerosas {excess}',
  ],
  'resilience.learn.tls': [
    '{port} speaks TLS, which Orrery cannot read. Publish the plain HTTP port behind it, or name requests with a HAR file or “Copy as cURL”',
    '{port} utilise TLS, qu’Orrery ne peut pas lire. Publiez le port HTTP en clair, ou indiquez les requêtes par un fichier HAR ou « Copier comme cURL »',
    '{port} usa TLS, que Orrery no puede leer. Publique el puerto HTTP sin cifrar o indique las peticiones con un archivo HAR o «Copiar como cURL»',
  ],
  'resilience.learn.http2': [
    '{port} received HTTP/2, and only HTTP/1 requests can be learned',
    '{port} a reçu du HTTP/2, et seules les requêtes HTTP/1 peuvent être apprises',
    '{port} recibió HTTP/2, y solo se pueden aprender peticiones HTTP/1',
  ],
  'resilience.learn.host': [
    'Orrery learns only on the published ports of containers. For an application on the host, let Orrery start it in a copy with --app, or name its requests, such as “GET localhost:3000/orders”',
    'Orrery n’apprend que sur les ports publiés des conteneurs. Pour une application sur l’hôte, laissez Orrery la lancer dans une copie avec --app, ou indiquez ses requêtes, comme « GET localhost:3000/orders »',
    'Orrery solo aprende en los puertos publicados de los contenedores. Para una aplicación en el host, deje que Orrery la inicie en una copia con --app, o indique sus peticiones, como «GET localhost:3000/orders»',
  ],
  'resilience.learn.renewed': [
    'The login of the requests was renewed',
    'La session des requêtes a été renouvelée',
    'Se renovó la sesión de las peticiones',
  ],
  'resilience.learn.expired': [
    'the requests were logged out',
    'les requêtes ont perdu leur session',
    'las peticiones perdieron la sesión',
  ],
} as const satisfies Record<string, Text>;
