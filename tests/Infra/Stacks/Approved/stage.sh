NODE='node2'
ADDRESS='10.20.1.11'
SEEDS='10.20.0.11 10.20.2.11'
WAIT='300'
OLDEST='0.6.0'
RELEASE='9dd3e6198645'
MYSQLD='fe1a9e52983d'
VERSION='0123456789ab'
ARCHIVE='/var/tmp/mysqlha-0123456789ab'
RESOURCE='node2-agent'
INTERRUPTS=''
AGENT_YAML='<agent.yaml>
'
SECRET=''
AGENT_UNIT='[Unit]
Description=MySqlHaStack agent
Documentation=man:mysqlha(1) man:agent.yaml(5)
Wants=network-online.target mysqlha-fence.service mysqlha-guard.service
After=network-online.target mysqlha-fence.service mysqlha-guard.service
RequiresMountsFor=/var/lib/mysqlha
StartLimitIntervalSec=0

[Service]
Type=exec
User=mysqlha
Group=mysqlha
ExecStartPre=/usr/bin/mountpoint -q /var/lib/mysqlha
ExecStart=/opt/mysqlha/current/mysqlha agent --config /etc/mysqlha/agent.yaml
ExecStop=-/opt/mysqlha/hand-over
# The agent has no privileges. In a rolling reboot it exits with this code, and systemd reboots the machine.
Environment=MYSQLHA_REBOOT_EXIT_CODE=86
ExecStopPost=-+/bin/sh -c '\''[ "$$EXIT_STATUS" != "$$MYSQLHA_REBOOT_EXIT_CODE" ] || exec systemctl --no-block reboot'\''
# mysqld and the session proxy live on when the agent stops, and the next agent takes them over. PrivateTmp would remove their /tmp.
KillMode=process
TimeoutStopSec=60
Restart=always
RestartSec=1
LimitNOFILE=1048576
LimitCORE=0
# The agent sets the score of mysqld, the session proxy and hooks back to 0.
OOMScoreAdjust=-600
# If the kernel kills mysqld for lack of memory, the agent keeps running and restarts it.
OOMPolicy=continue
# The agent confines each mysqld further, with Landlock.
Environment=MYSQLHA_CONFINE=yes
UMask=0077
NoNewPrivileges=yes
CapabilityBoundingSet=
ProtectSystem=full
ProtectHome=yes
ProtectControlGroups=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectClock=yes
ProtectHostname=yes
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
LockPersonality=yes
SystemCallArchitectures=native

[Install]
WantedBy=multi-user.target
'
GUARD_UNIT='<mysqlha-guard.service>
'
FENCE_UNIT='<mysqlha-fence.service>
'
FENCE='<Scripts/fence>
'
HAND_OVER='#!/bin/sh
# Runs before the agent is stopped. If the whole machine stops, a leader hands over first, which shortens the pause for clients.
[ "$(systemctl is-system-running 2>/dev/null)" = stopping ] || exit 0
timeout 20 /opt/mysqlha/tool/mysqlha stack hand-over
'
<Scripts/common.sh>
<Scripts/stage.sh>
main </dev/null
flush
