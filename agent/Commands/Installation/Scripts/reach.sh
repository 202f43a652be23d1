# Until its input ends.
main() { perl -e "$PROBE" "$ADDRESS" $PORTS; }
