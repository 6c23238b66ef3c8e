#!/usr/bin/env bash
# A real Kubernetes for the tests, which pulls no image. Each machine is a privileged Docker container that runs this
# machine's programs, on a network with no way out. scripts/ci-setup.sh installs the programs.
#   kubernetes-cluster.sh up FOLDER PORT [MACHINES]   starts it, and writes FOLDER/kubeconfig and FOLDER/registry
#   kubernetes-cluster.sh start FOLDER N              starts machine N (2 or more) again after `docker kill`
#   kubernetes-cluster.sh down FOLDER                 removes it
# FOLDER/registry holds the address of a registry on PORT, to which Docker can push and from which the machines can pull.
set -euo pipefail
name=orrery-test-kubernetes
programs=/opt/orrery-tests/kubernetes
bin=$programs/bin
net=10.234 # Machine N is .0.(10+N), its pods are .N.x, and services are .200.x.
volumes_per_machine=60 # Each serves one claim only, because nothing recycles it.

[ $# -ge 2 ] || { sed -n '2,7s/^# //p' "$0"; exit 2; }
mkdir -p "$2"
cd "$2"
folder=$PWD
export KUBECONFIG=$folder/kubeconfig KUBECACHEDIR=$folder/cache PATH=$bin:$PATH

address() { echo "$net.0.$((10 + $1))"; }

retry() {
  local end=$((SECONDS + 180))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { echo "failed: $*" >&2; tail -n 5 ./*.log >&2; return 1; }
    sleep 0.5
  done
}

# launch N PROGRAM ARGUMENTS...
launch() { docker exec -d "$name-$1" sh -c 'log=$1; shift; exec "$@" >>"$log" 2>&1' - "$2-$1.log" "${@:2}"; }

# run NAME DOCKER-OPTIONS...
run() {
  docker run -d --name "$name-$1" --label "$name" -v /usr:/usr:ro -v /etc/alternatives:/etc/alternatives:ro -v "$programs:$programs:ro" \
    -v "$folder:$folder" -v "$name:/images" -w "$folder" -e "PATH=$bin:/usr/sbin:/usr/bin" "${@:2}"
}

make_images() {
  mkdir -p root/{etc,tmp,var,run} pause/bin
  for link in bin sbin lib lib64; do ln -s "usr/$link" "root/$link"; done
  ln -s /run root/var/run
  echo 'root:x:0:0::/:/bin/sh' >root/etc/passwd
  tar -C root -c . | docker import - "$name:machine"
  cp /bin/busybox pause/bin/sh
  ln -s sh pause/bin/sleep
  tar -C pause -c . | docker import --change 'CMD ["/bin/sh", "-c", "while :; do /bin/sleep 9999 & wait; done"]' - "$name:pause"
}

# One certificate is the authority, every server and the administrator.
configure() {
  local names=DNS:kubernetes.default.svc,IP:$net.200.1
  for n in $machines; do names+=,IP:$(address "$n"); done
  openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /O=system:masters/CN=admin -addext "subjectAltName=$names" \
    -keyout key -out cert 2>/dev/null
  kubectl config set-cluster test --server="https://$(address 1):6443" --certificate-authority=cert --embed-certs
  kubectl config set-credentials admin --client-certificate=cert --client-key=key --embed-certs
  kubectl config set-context test --cluster=test --user=admin
  kubectl config use-context test
  cat >containerd.toml <<END
version = 2
[plugins.'io.containerd.grpc.v1.cri']
sandbox_image = 'docker.io/library/$name:pause'
restrict_oom_score_adj = true
cni = { bin_dir = '/usr/lib/cni', conf_dir = '/etc/cni' }
END
  cat >kubelet.yaml <<END
---
{ apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, cgroupDriver: cgroupfs, failSwapOn: false,
  protectKernelDefaults: true, oomScoreAdj: 0, imageGCHighThresholdPercent: 100,
  evictionHard: { nodefs.available: 0%, imagefs.available: 0% }, nodeLeaseDurationSeconds: 8,
  clusterDNS: [$(address 1)], clusterDomain: cluster.local, resolvConf: "", tlsCertFile: cert, tlsPrivateKeyFile: key,
  authentication: { x509: { clientCAFile: cert } } }
END
  printf '.:53 {\n bind %s\n kubernetes cluster.local {\n  kubeconfig %s test\n }\n}\n' "$(address 1)" "$KUBECONFIG" >Corefile
  # Docker and containerd accept plain HTTP on loopback only, so each of them gets a server for the same storage.
  echo "{ version: 0.1, storage: { filesystem: { rootdirectory: /images } }, http: { addr: '$(cat registry)' } }" >registry.yaml
}

# A machine holds many pods, so it gets more processor time than one container of another test.
create_machine() {
  run "$1" --hostname "machine-$1" --cpu-shares 4096 --privileged --cgroupns private --network "$name" --ip "$(address "$1")" \
    --sysctl net.ipv4.ip_forward=1 --tmpfs /run:exec -v /var "$name:machine" bash -c 'sleep infinity & wait'
  boot_machine "$1"
  docker save "$name:pause" | docker exec -i "$name-$1" ctr -n k8s.io images import --local -
}

boot_machine() {
  docker exec -i "$name-$1" bash -e <<END
mount --make-rshared /
mount -o remount,bind,ro /sys
mkdir -p /etc/cni /var/volumes/{1..$volumes_per_machine}
# Control groups v2 delegate controllers only from a group that has no processes.
if [ -f /sys/fs/cgroup/cgroup.controllers ]; then
  mkdir -p /sys/fs/cgroup/init
  xargs -rn1 </sys/fs/cgroup/cgroup.procs >/sys/fs/cgroup/init/cgroup.procs 2>/dev/null || true
  sed 's/[^ ]*/+&/g' /sys/fs/cgroup/cgroup.controllers >/sys/fs/cgroup/cgroup.subtree_control
fi
# The kubelet reads the kernel settings that it requires from plain files, so that this machine's own do not change.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=\$(mktemp -p /run)
  echo \${setting#*=} >\$file
  mount --bind \$file /proc/sys/\${setting%=*}
done
for n in $machines; do [ \$n = $1 ] || ip route add $net.\$n.0/24 via $net.0.\$((10 + n)); done
echo '{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "$net.$1.0/24"}}]}' >/etc/cni/pods.conflist
END
  launch "$1" containerd --config containerd.toml
  launch "$1" docker-registry serve registry.yaml
  retry docker exec "$name-$1" ctr version
}

join_machine() {
  launch "$1" kubelet --config kubelet.yaml --kubeconfig kubeconfig --node-ip "$(address "$1")"
  launch "$1" kube-proxy --kubeconfig kubeconfig --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 \
    --conntrack-tcp-timeout-close-wait 0 --oom-score-adj 0
}

start_control_plane() {
  launch 1 etcd --data-dir /var/etcd
  # This etcd is too old to keep the API server's watch cache current.
  launch 1 kube-apiserver --etcd-servers http://127.0.0.1:2379 --watch-cache=false --advertise-address "$(address 1)" \
    --service-cluster-ip-range $net.200.0/24 --tls-cert-file cert --tls-private-key-file key --client-ca-file cert \
    --authorization-mode RBAC --kubelet-client-certificate cert --kubelet-client-key key \
    --kubelet-preferred-address-types InternalIP --service-account-key-file cert --service-account-signing-key-file key \
    --service-account-issuer https://kubernetes.default.svc
  retry kubectl get --raw /readyz
  launch 1 kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 --root-ca-file cert \
    --service-account-private-key-file key --node-monitor-grace-period 20s
  launch 1 kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0
  launch 1 coredns
}

volumes() {
  echo '---
{ apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer,
  metadata: { name: local, annotations: { storageclass.kubernetes.io/is-default-class: "true" } } }'
  for n in $machines; do for v in $(seq $volumes_per_machine); do echo "---
{ apiVersion: v1, kind: PersistentVolume, metadata: { name: machine-$n-$v }, spec: { storageClassName: local,
  capacity: { storage: 10Gi }, accessModes: [ReadWriteOnce], local: { path: /var/volumes/$v }, nodeAffinity: { required:
  { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [machine-$n] }] }] } } } }"; done; done
}

up() {
  make_images
  configure
  docker network create --internal --subnet $net.0.0/16 "$name"
  run registry --network host "$name:machine" sh -c 'exec docker-registry serve registry.yaml >registry.log 2>&1'
  retry curl --fail --noproxy '*' "http://$(cat registry)/v2/"
  for n in $machines; do create_machine "$n"; done
  start_control_plane
  for n in $machines; do join_machine "$n"; done
  volumes | kubectl create --validate=false -f -
  for n in $machines; do retry kubectl wait --for condition=Ready --timeout 0 "node/machine-$n"; done
  retry kubectl get serviceaccount default
}

down() {
  docker ps -aq --filter "label=$name" | xargs -r docker rm -f -v
  docker network rm -f "$name"
  docker volume rm -f "$name"
  docker image rm -f "$name:machine" "$name:pause" 2>/dev/null
}

case $1 in
up)
  echo "127.0.0.1:${3:?the registry needs a port}" >registry
  seq -s ' ' "${4:-2}" >machines
  machines=$(cat machines)
  # A killed test run may have left its cluster.
  { down; up; } >/dev/null
  ;;
start)
  machines=$(cat machines)
  { docker start "$name-$3"; boot_machine "$3"; join_machine "$3"; } >/dev/null
  ;;
down) down >/dev/null ;;
*) exit 2 ;;
esac
