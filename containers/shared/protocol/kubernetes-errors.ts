/** Errors of the Kubernetes runtime. Merged into the table in error-table.ts, which documents the fields. */
export const KUBERNETES_ERRORS = {
  'no-kubeconfig': {
    status: 503,
    what: 'There is no usable kubeconfig: {cause}.',
    todo: 'Start a cluster, for example with minikube start, or set KUBECONFIG.',
  },
  'unknown-context': {
    status: 404,
    what: 'The kubeconfig has no context {context}; it has {contexts}.',
    todo: 'Choose one in Settings or with --context.',
  },
  'context-not-named': {
    status: 403,
    what: 'The current context, {context}, is not a local cluster.',
    todo: 'To create pods there, choose it in Settings or add --context {context}.',
  },
  'unknown-namespace': {
    status: 404,
    what: 'Context {context} has no namespace {namespace}.',
    todo: 'Create it with kubectl create namespace {namespace}, or choose another in Settings or with --namespace.',
  },
  'kubernetes-unreachable': {
    status: 503,
    definite: false,
    what: 'Kubernetes is not responding at {server}: {cause}.',
    todo: 'Start the cluster, or check the connection to it with kubectl version.',
  },
  'kubernetes-login': {
    status: 503,
    what: 'The login to context {context} has expired or is not valid: {cause}.',
    todo: 'Log in again, until kubectl get pods works. A login program has to be on the PATH with which Orrery starts.',
  },
  'kubernetes-forbidden': {
    status: 403,
    what: 'A permission is missing in namespace {namespace}: {cause}.',
    todo: 'Ask for the edit role in that namespace, or choose another one.',
  },
  'no-storage-class': {
    status: 409,
    what: 'The cluster has no default StorageClass, so nodes get no volumes.',
    todo: 'Mark one as the default; on minikube, run minikube addons enable default-storageclass.',
  },
  'pod-unschedulable': {
    status: 503,
    what: 'Pod {pod} cannot be scheduled: {cause}.',
    todo: 'Start fewer nodes, or give the cluster the machines, memory or volumes that it lacks.',
  },
  'image-not-pulled': {
    status: 503,
    what: 'Pod {pod} cannot pull its image: {cause}.',
    todo: 'Choose a registry that the cluster can reach. For a private one, add a pull secret to the default ServiceAccount.',
  },
  'wrong-architecture': {
    status: 409,
    what: 'The image is built for {architecture}, but the cluster has no such machine.',
    todo: "Run Orrery on a machine with the cluster's architecture, or add an {architecture} machine to the cluster.",
  },
  'pod-not-started': {
    status: 504,
    what: 'Pod {pod} did not start: {cause}.',
    todo: 'kubectl describe pod {pod} shows its events.',
  },
};
