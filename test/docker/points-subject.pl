# A store in miniature. Each UDP message is an id and steps; it prints the id and the outcome of each step.
use IO::Handle;
use IO::Socket::INET;
use POSIX ();
$| = 1;
$SIG{TERM} = sub { exit 42 };
chdir '/data';
my %open;
sub file { my $name = shift; $open{$name} or open($open{$name}, -d $name ? '<' : -e $name ? '+<' : '+>', $name); $open{$name} }
my %steps = (
  write => sub { sysseek(file($_[0]), $_[2] // 0, 0); syswrite(file($_[0]), $_[1]) },
  sync => sub { file($_[0])->sync },
  rename => sub { delete $open{$_[0]}; rename($_[0], $_[1]) },
  unlink => sub { delete $open{$_[0]}; unlink($_[0]) },
  # These leave the descriptors open, under their first names.
  move => sub { rename($_[0], $_[1]) },
  remove => sub { unlink($_[0]) },
  mkdir => sub { mkdir($_[0]) },
  redirect => sub { POSIX::dup2(fileno(file($_[1])), fileno(file($_[0]))) },
  exit => sub { exit $_[0] },
);
my $socket = IO::Socket::INET->new(LocalPort => 7000, Proto => 'udp');
$steps{write}->('pid', $$);
print "starting data transfer loop\n";
while (1) {
  $socket->recv(my $message, 4096) or next;
  my ($id, @steps) = split /,/, $message;
  print join(' ', $id, map { my ($name, @words) = split; $steps{$name}->(@words) ? 'ok' : $! + 0 } @steps), "\n";
}
