# Whether machines reach each other before anything of ours listens there: each opens the ports and tries those of the others.
# Reads lines like "tcp 10.0.0.12 3306" and at last "go"; answers with the ones that nobody opened to it.
use strict;
use warnings;
use IO::Select;
use IO::Socket::INET;
use Socket;

$| = 1;
my $patience = 120;
alarm $patience;
my ($own, @ports) = @ARGV;
my @open;
for my $port (@ports) {
    my ($kind, $number) = split m{/}, $port;
    my @way = $kind eq 'tcp' ? (Listen => 16, ReuseAddr => 1) : ();
    # What is taken is taken by a node that is there already, and answers by itself.
    my $socket = IO::Socket::INET->new(Proto => $kind, LocalAddr => $own, LocalPort => $number, @way) or next;
    push @open, $socket;
    print ":: open $port\n";
}

my $answering = fork // die "fork: $!\n";
if (!$answering) {
    alarm $patience;
    my $all = IO::Select->new(@open);
    while ($all->count) {
        for my $socket ($all->can_read) {
            if ($socket->socktype == SOCK_DGRAM) {
                my $from = $socket->recv(my $text, 64);
                $socket->send($text, 0, $from) if defined $from;
            } else {
                my $client = $socket->accept;
                close $client if $client;
            }
        }
    }
    exit;
}

sub answers {
    my ($kind, $address, $port) = @_;
    for (1 .. 3) {
        my $socket = IO::Socket::INET->new(Proto => $kind, PeerAddr => $address, PeerPort => $port, Timeout => 3) or return 0;
        return 1 if $kind eq 'tcp';
        $socket->send('?');
        return 1 if IO::Select->new($socket)->can_read(1) && defined $socket->recv(my $text, 64);
    }
    return 0;
}

print ":: ready\n";
my @asked;
while (defined(my $line = <STDIN>)) {
    chomp $line;
    last if $line eq 'go';
    push @asked, $line;
}
for my $line (@asked) {
    print ":: closed $line\n" if !answers(split / /, $line);
}
print ":: done\n";
# The others may still be asking.
<STDIN>;
kill 'KILL', $answering;
waitpid $answering, 0;
