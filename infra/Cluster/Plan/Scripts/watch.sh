# shellcheck shell=bash
# Runs on each machine once a minute, as root: reports to CloudWatch, and grows the volumes.

fetch() { curl --silent --show-error --fail-with-body --max-time 20 "$@"; }

# Calls AWS with the machine's role. The secrets are in no argument.
aws() { # service, parameter...
    local home=${AWS_EC2_METADATA_SERVICE_ENDPOINT:-http://169.254.169.254}/latest token role keys domain=amazonaws.com form=() one
    [[ $REGION != cn-* ]] || domain+=.cn
    token="header = \"X-aws-ec2-metadata-token: $(fetch -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' "$home/api/token")\"" &&
        role=$(fetch -K - "$home/meta-data/iam/security-credentials/" <<<"$token") &&
        keys=$(fetch -K - "$home/meta-data/iam/security-credentials/$role" <<<"$token") || return
    field() { sed -nE "s/.*\"$1\" *: *\"([^\"]*)\".*/\1/p" <<<"$keys"; }
    for one in "${@:2}"; do form+=(--data-urlencode "$one"); done
    printf 'user = "%s:%s"\nheader = "X-Amz-Security-Token: %s"\n' "$(field AccessKeyId)" "$(field SecretAccessKey)" "$(field Token)" |
        fetch -K - --aws-sigv4 "aws:amz:$REGION:$1" "${form[@]}" "${AWS_ENDPOINT_URL:-https://$1.$REGION.$domain}/"
}

percent() { df --output=pcent "$1" | tail -n 1 | tr -dc 0-9; }
source_of() { findmnt -nvo SOURCE --mountpoint "$1"; }
gib_of() { echo $(($(blockdev --getsize64 "$(source_of "$1")") >> 30)); }

census() { timeout 20 "$AGENT" status --json; }

report() {
    local all leads='"leaderCommits":true' metrics=() number=0 one answer
    if ! all=$(census | tr -d '[:space:]'); then
        leads=never # without a leader it prints the census and fails
    elif [[ $all != *'"leaderCommits":'* ]]; then
        leads='"(writable|leaderServes)":true' # agentArchive may hold an agent up to 0.4.0
    fi
    has() { if grep -Eq "[{,]$1" <<<"$all"; then echo 1; else echo 0; fi; }
    for one in "Leader=$(has "$leads")" "FailoverPossible=$(has '"failoverPossible":true')" "Defect=$(has '"defect":[{]')" \
        "BackupProblem=$(has '"code":"backup(s|-gap)"')" "DiskPercent=$(percent "$DATA")"; do
        number=$((number + 1))
        metrics+=("MetricData.member.$number."{"MetricName=${one%=*}","Value=${one#*=}"})
        metrics+=("MetricData.member.$number.Dimensions.member.1."{Name=Cluster,"Value=$CLUSTER"})
    done
    answer=$(aws monitoring Action=PutMetricData Version=2010-08-01 Namespace=MySqlHa "${metrics[@]}" 2>&1) ||
        say "CloudWatch did not take the metrics; check the machine's role: $answer"
}

# AWS allows few modifications of a volume in a day, and refuses the others. A request is repeated every ten minutes.
enlarge() { # folder, volume, GiB
    local answer
    [ "$3" -gt "$(gib_of "$1")" ] && [ -z "$(find "$RUNTIME_DIRECTORY" -name "$2" -mmin -10)" ] || return 0
    touch "$RUNTIME_DIRECTORY/$2"
    if answer=$(aws ec2 Action=ModifyVolume Version=2016-11-15 "VolumeId=$2" "Size=$3" 2>&1); then
        say "$2 grows to $3 GiB"
    else
        say "AWS did not grow $2 to $3 GiB: $answer"
    fi
}

fill() { # folder, volume
    local mark
    mark=$RUNTIME_DIRECTORY/$2.$(gib_of "$1")
    [ ! -e "$mark" ] || return 0
    if [ "$(findmnt -no FSTYPE --mountpoint "$1")" = xfs ]; then xfs_growfs "$1"; else resize2fs "$(source_of "$1")"; fi >/dev/null
    touch "$mark"
}

# A file system that cannot grow ends the script, so its volume does not grow again and again.
grow() {
    local size
    fill "$DATA" "$VOLUME"
    size=$(gib_of "$DATA")
    [ "$(percent "$DATA")" -lt 65 ] || enlarge "$DATA" "$VOLUME" $((size * 3 / 2 < MAX_GB ? size * 3 / 2 : MAX_GB))
    if [ -n "$SCRATCH_VOLUME" ]; then
        fill "$SCRATCH" "$SCRATCH_VOLUME"
        enlarge "$SCRATCH" "$SCRATCH_VOLUME" $((size * 9 / 10 + 5))
    fi
}

main() {
    [ -z "$CLUSTER" ] || report
    [ -z "$MAX_GB" ] || grow
}
