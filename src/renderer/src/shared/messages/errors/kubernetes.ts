/** French and Spanish for the errors of the Kubernetes runtime. */
import type { ErrorTranslations } from './translations.ts';

export const kubernetesErrors = {
  'no-kubeconfig': {
    fr: [
      'Il n’y a pas de kubeconfig utilisable.',
      'Démarrez un cluster, par exemple avec minikube start, ou définissez KUBECONFIG.',
    ],
    es: [
      'No hay ningún kubeconfig utilizable.',
      'Inicie un clúster, por ejemplo con minikube start, o defina KUBECONFIG.',
    ],
  },
  'unknown-context': {
    fr: [
      'Le kubeconfig n’a pas de contexte {context} ; il a {contexts}.',
      'Choisissez-en un dans Réglages ou avec --context.',
    ],
    es: ['El kubeconfig no tiene el contexto {context}; tiene {contexts}.', 'Elija uno en Ajustes o con --context.'],
  },
  'context-not-named': {
    fr: [
      'Le contexte actuel, {context}, n’est pas un cluster local.',
      'Pour y créer des pods, choisissez-le dans Réglages ou ajoutez --context {context}.',
    ],
    es: [
      'El contexto actual, {context}, no es un clúster local.',
      'Para crear pods allí, elíjalo en Ajustes o añada --context {context}.',
    ],
  },
  'unknown-namespace': {
    fr: [
      'Le contexte {context} n’a pas de namespace {namespace}.',
      'Créez-le avec kubectl create namespace {namespace}, ou choisissez-en un autre dans Réglages ou avec --namespace.',
    ],
    es: [
      'El contexto {context} no tiene el namespace {namespace}.',
      'Créelo con kubectl create namespace {namespace}, o elija otro en Ajustes o con --namespace.',
    ],
  },
  'kubernetes-unreachable': {
    fr: ['Kubernetes ne répond pas à {server}.', 'Démarrez le cluster, ou vérifiez la connexion avec kubectl version.'],
    es: ['Kubernetes no responde en {server}.', 'Inicie el clúster, o compruebe la conexión con kubectl version.'],
  },
  'kubernetes-login': {
    fr: [
      'La connexion au contexte {context} a expiré ou n’est pas valide.',
      'Reconnectez-vous, jusqu’à ce que kubectl get pods fonctionne. Un programme de connexion doit être dans le PATH avec lequel Orrery démarre.',
    ],
    es: [
      'La sesión del contexto {context} caducó o no es válida.',
      'Vuelva a iniciar sesión, hasta que kubectl get pods funcione. El programa de inicio de sesión debe estar en el PATH con el que arranca Orrery.',
    ],
  },
  'kubernetes-forbidden': {
    fr: [
      'Il manque une permission dans le namespace {namespace}.',
      'Demandez le rôle edit dans ce namespace, ou choisissez-en un autre.',
    ],
    es: ['Falta un permiso en el namespace {namespace}.', 'Pida el rol edit en ese namespace, o elija otro.'],
  },
  'no-storage-class': {
    fr: [
      'Le cluster n’a pas de StorageClass par défaut : les nœuds n’obtiennent pas de volumes.',
      'Désignez-en une par défaut ; sur minikube, lancez minikube addons enable default-storageclass.',
    ],
    es: [
      'El clúster no tiene una StorageClass predeterminada, así que los nodos no obtienen volúmenes.',
      'Marque una como predeterminada; en minikube, ejecute minikube addons enable default-storageclass.',
    ],
  },
  'pod-unschedulable': {
    fr: [
      'Le pod {pod} ne peut pas être planifié.',
      'Démarrez moins de nœuds, ou donnez au cluster les machines, la mémoire ou les volumes qui lui manquent.',
    ],
    es: [
      'El pod {pod} no se puede planificar.',
      'Inicie menos nodos, o dé al clúster las máquinas, la memoria o los volúmenes que le faltan.',
    ],
  },
  'image-not-delivered': {
    fr: [
      'L’image n’est pas parvenue au cluster Kubernetes {context}.',
      'Corrigez cela, ou indiquez un registre où vous pouvez pousser et d’où le cluster peut tirer.',
    ],
    es: [
      'La imagen no llegó al clúster de Kubernetes {context}.',
      'Corríjalo, o indique un registro de imágenes al que pueda subir y del que el clúster pueda descargar.',
    ],
  },
  'image-not-pulled': {
    fr: [
      'Le pod {pod} ne peut pas tirer son image.',
      'Choisissez un registre que le cluster peut joindre. S’il est privé, ajoutez un pull secret au ServiceAccount par défaut.',
    ],
    es: [
      'El pod {pod} no puede descargar su imagen.',
      'Elija un registro de imágenes accesible para el clúster. Si es privado, añada un pull secret a la ServiceAccount predeterminada.',
    ],
  },
  'wrong-architecture': {
    fr: [
      'L’image est construite pour {architecture}, mais le cluster n’a pas de telle machine.',
      'Lancez Orrery sur une machine de l’architecture du cluster, ou ajoutez une machine {architecture} au cluster.',
    ],
    es: [
      'La imagen está construida para {architecture}, pero el clúster no tiene una máquina así.',
      'Ejecute Orrery en una máquina con la arquitectura del clúster, o añada una máquina {architecture} al clúster.',
    ],
  },
  'pod-not-started': {
    fr: ['Le pod {pod} n’a pas démarré.', 'kubectl describe pod {pod} montre ses événements.'],
    es: ['El pod {pod} no se inició.', 'kubectl describe pod {pod} muestra sus eventos.'],
  },
} satisfies Partial<ErrorTranslations>;
