# Runs each argument as a prepared statement, which uses MariaDB's binary protocol. Prints the rows as JSON.
use strict;
use DBI;
use JSON::PP;

my $database = DBI->connect("dbi:MariaDB:shop;host=n1;mariadb_server_prepare=1", "app", "", {RaiseError => 1});
print encode_json([map { $database->selectall_arrayref($_, undef, 1) } @ARGV]);
