NODE='node2'
ADDRESS='10.20.1.11'
SEEDS='10.20.0.11 10.20.2.11'
WAIT='300'
OLDEST='0.6.0'
TOKENS='stack-page read sha256:7c74f04eb55719727bdd871906f65879071612cb3bfe60996825d43cbe892909
'
<Scripts/common.sh>
<Scripts/tokens.sh>
main </dev/null
flush
