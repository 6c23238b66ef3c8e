/** Findings of the Kubernetes checks. `finding.fix.<code>` is the remedy for an error code. */
import type { Text } from '../texts.ts';

export const kubernetesFindings = {
  'finding.kubernetes.permitted': ['sufficient', 'suffisantes', 'suficientes'],
  'finding.fix.no-kubeconfig': [
    'Start a cluster, for example with minikube start, or set KUBECONFIG.',
    'Démarrez un cluster, par exemple avec minikube start, ou définissez KUBECONFIG.',
    'Inicie un clúster, por ejemplo con minikube start, o defina KUBECONFIG.',
  ],
  'finding.fix.unknown-context': [
    'Choose a context in Settings or with --context.',
    'Choisissez un contexte dans les réglages ou avec --context.',
    'Elija un contexto en los ajustes o con --context.',
  ],
  'finding.fix.context-not-named': [
    'To create pods there, choose it in Settings or with --context.',
    'Pour y créer des pods, choisissez-le dans les réglages ou avec --context.',
    'Para crear pods allí, elíjalo en los ajustes o con --context.',
  ],
  'finding.fix.unknown-namespace': [
    'Create it with kubectl create namespace, or choose another in Settings or with --namespace.',
    'Créez-le avec kubectl create namespace, ou choisissez-en un autre dans les réglages ou avec --namespace.',
    'Créelo con kubectl create namespace, o elija otro en los ajustes o con --namespace.',
  ],
  'finding.fix.kubernetes-unreachable': [
    'Start the cluster, or check the connection to it with kubectl version.',
    'Démarrez le cluster, ou vérifiez la connexion avec kubectl version.',
    'Inicie el clúster, o compruebe la conexión con kubectl version.',
  ],
  'finding.fix.kubernetes-login': [
    'Log in again, until kubectl get pods works. A login program has to be on the PATH with which Orrery starts.',
    'Reconnectez-vous, jusqu’à ce que kubectl get pods fonctionne. Un programme de connexion doit être dans le PATH avec lequel Orrery démarre.',
    'Vuelva a iniciar sesión hasta que kubectl get pods funcione. El programa de inicio de sesión debe estar en el PATH con el que arranca Orrery.',
  ],
  'finding.fix.kubernetes-forbidden': [
    'Ask for the edit role in that namespace, or choose another one.',
    'Demandez le rôle edit dans ce namespace, ou choisissez-en un autre.',
    'Pida el rol edit en ese namespace, o elija otro.',
  ],
  'finding.fix.no-storage-class': [
    'Mark one as the default; on minikube, run minikube addons enable default-storageclass.',
    'Définissez-en une par défaut ; sur minikube, lancez minikube addons enable default-storageclass.',
    'Marque una como predeterminada; en minikube, ejecute minikube addons enable default-storageclass.',
  ],
  'finding.fix.pod-unschedulable': [
    'Start fewer nodes, or give the cluster the machines, memory or volumes that it lacks.',
    'Démarrez moins de nœuds, ou donnez au cluster les machines, la mémoire ou les volumes qui lui manquent.',
    'Inicie menos nodos, o dé al clúster las máquinas, la memoria o los volúmenes que le faltan.',
  ],
  'finding.fix.image-not-pulled': [
    'Choose a registry that the cluster can reach. For a private one, add a pull secret to the default ServiceAccount.',
    'Choisissez un registre que le cluster peut joindre. S’il est privé, ajoutez un pull secret au ServiceAccount default.',
    'Elija un registro accesible desde el clúster. Si es privado, añada un pull secret a la ServiceAccount default.',
  ],
  'finding.fix.wrong-architecture': [
    'Run Orrery on a machine with the cluster’s architecture, or add a machine with this one to the cluster.',
    'Lancez Orrery sur une machine de l’architecture du cluster, ou ajoutez au cluster une machine de celle-ci.',
    'Ejecute Orrery en una máquina con la arquitectura del clúster, o añada al clúster una máquina con esta.',
  ],
  'finding.fix.pod-not-started': [
    'kubectl get events shows why.',
    'kubectl get events en montre la raison.',
    'kubectl get events muestra el motivo.',
  ],
} satisfies Record<string, Text>;
