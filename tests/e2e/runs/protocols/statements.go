// Sends a transaction with a prepared statement to PostgreSQL and to MariaDB.
package main

import (
	"database/sql"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func send(driver, address, parameter string) {
	db := must(sql.Open(driver, address))
	must(db.Exec("CREATE TABLE golang (id int)"))
	transaction := must(db.Begin())
	insert := must(transaction.Prepare("INSERT INTO golang VALUES (" + parameter + ")"))
	for id := 0; id < 3; id++ {
		must(insert.Exec(id))
	}
	must(transaction.Query("SELECT id FROM golang WHERE id < "+parameter, 2)).Close()
	must(0, transaction.Commit())
}

func main() {
	send("postgres", "host=n0 user=postgres sslmode=disable", "$1")
	send("mysql", "app@tcp(n1)/shop", "?")
}
