# shellcheck shell=bash
# Switches on security and tiering, renews the certificate, and restores a deleted release.
# Sourced by ../../try-kubernetes.

# Issues a certificate with the serial number $1 into the Secret floe-tls, as cert-manager does.
issue_certificate() (
  cd -- "$RUN" || exit
  exec 2>&1
  local key=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 90)
  [[ -f ca.crt ]] || openssl req -x509 "${key[@]}" -subj /CN=issuer -keyout ca.key -out ca.crt
  openssl req -x509 "${key[@]}" -subj /CN=floe -CA ca.crt -CAkey ca.key -set_serial "$1" -keyout tls.key -out tls.crt \
    -addext basicConstraints=CA:FALSE \
    -addext 'subjectAltName=DNS:floe.floe.svc,DNS:floe.floe.svc.cluster.local,DNS:*.floe-headless.floe.svc.cluster.local'
  kubectl create secret generic floe-tls --type kubernetes.io/tls --from-file tls.crt,tls.key,ca.crt \
    --dry-run=client -o yaml | kubectl apply -f -
)

# Whether every pod presents the certificate with the serial number $1.
has_certificate() {
  local address
  for address in $(field pod/floe-0 .status.podIP) $(field pod/floe-1 .status.podIP) $(field pod/floe-2 .status.podIP); do
    [[ $(openssl s_client -connect "$address:9092" </dev/null | openssl x509 -noout -serial) == "serial=0$1" ]] || return
  done
}

# Prints the settings of a client that logs in as admin, and trusts the CA in file $1.
print_profile() {
  cat <<END
bootstrap.servers=$BOOTSTRAP
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location=$1
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
  username="admin" password="$(<"$RUN/secrets/nodes/floe/admin.password")";
END
}

start_object_store() {
  mkdir -- "$RUN/s3"
  echo '{"identities": [{"name": "floe", "actions": ["Admin", "Read", "Write", "List"],
    "credentials": [{"accessKey": "floe", "secretKey": "only-for-this-run"}]}]}' >"$RUN/s3/users.json"
  daemon s3 env -i TMPDIR="$RUN/s3" "$(command -v weed)" server -dir="$RUN/s3" -ip="$MACHINE" -master.telemetry=false \
    -master.volumeSizeLimitMB=256 -volume.max=0 -s3 -s3.config="$RUN/s3/users.json" \
    -filer.localSocket=/run/filer.sock -s3.localSocket=/run/s3.sock
  await 60 'the S3 server' curl --fail --noproxy '*' -X POST "http://$MACHINE:8888/buckets/floe/"
  kubectl create secret generic floe-s3 \
    --from-literal credentials=$'[default]\naws_access_key_id=floe\naws_secret_access_key=only-for-this-run\n'
}

newest_restore_point() {
  floe tiering status --json | grep -o '"number":[0-9]*' | cut -d : -f 2 | sort -n | tail -n 1
}

has_restore_point() {
  (($(newest_restore_point) >= $1))
}

scenario_restore() {
  local values=(--set 'persistence.volumes=2,persistence.journal.size=1Gi')
  helm_chart install "${values[@]}"
  start_object_store
  await_healthy
  start_load
  report 'install with two volumes for each node, and one for its journal'

  ask_load stop
  floe_outside security init --kubernetes "${BOOTSTRAP%:*}" --out "$RUN/secrets"
  kubectl create secret generic floe-security --from-file "$RUN/secrets/nodes/floe"
  issue_certificate 1
  upgrade --set replicas=0
  await 60 'the pods to stop' has_no_node
  values+=(--set 'security.secret=floe-security,security.tlsSecret=floe-tls'
    --set "tiering.url=s3://floe/try,tiering.region=local,tiering.endpoint=http://$MACHINE:8333"
    --set 'tiering.pathStyle=true,tiering.credentialsSecret=floe-s3,config=floe.tiering.interval=10s'
    --set mirror.profilesSecret=floe-mirrors)
  kubectl create secret generic floe-mirrors --from-file "$RUN/ca.crt" \
    --from-literal "old.properties=$(print_profile /etc/floe-mirror/ca.crt)"
  helm_chart upgrade "${values[@]}"
  await_healthy
  helm test floe --logs
  floe topic alter checked -c remote.storage.enable=true
  # The only source here is the cluster itself. To find that out, a node must log in with the profile.
  [[ $(floe mirror create old --source "$BOOTSTRAP" --source-profile old --topics checked 2>&1) == *'source is this cluster'* ]] ||
    fail 'a node did not log in with the mirror profile'
  put_in_client /tmp/ca.crt <"$RUN/ca.crt"
  print_profile /tmp/ca.crt | put_in_client /tmp/secured.properties
  ask_load start /tmp/secured.properties
  report 'switch on security and tiering, while stopped'

  local began=$SECONDS
  issue_certificate 2
  await 200 'the renewed certificate' has_certificate 2
  report 'renew the TLS Secret' "presented after $((SECONDS - began)) s"

  # The second next point begins after the last record.
  ask_load stop
  await 60 'a restore point' has_restore_point "$(($(newest_restore_point) + 2))"
  uninstall
  helm_chart install "${values[@]}" --set replicas=0,restore.enabled=true
  await_restore_job
  upgrade --set 'restore.args={--accept-loss}'
  await_restore_job
  helm_chart upgrade "${values[@]}"
  await_healthy
  floe tiering verify --deep
  ask_load start /tmp/secured.properties
  report 'delete the release and its volumes, and restore'
}

await_restore_job() {
  kubectl wait job --selector app.kubernetes.io/name=floe-restore --for condition=Complete --timeout 90s
  kubectl logs --selector app.kubernetes.io/name=floe-restore --tail -1
}
