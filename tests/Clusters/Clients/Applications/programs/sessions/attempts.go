// Go's database/sql with one pooled connection and prepared statements. Attempts.cs describes the output.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"
)

const insert = "INSERT INTO attempts (program, number) VALUES ('go', ?)"

func attempt(db *sql.DB, number int) error {
	if number%2 == 0 {
		_, err := db.Exec(insert, number)
		return err
	}
	tx, err := db.BeginTx(context.Background(), &sql.TxOptions{Isolation: sql.LevelReadCommitted})
	if err != nil {
		return err
	}
	if _, err = tx.Exec(insert, number); err != nil {
		return errors.Join(err, tx.Rollback())
	}
	time.Sleep(20 * time.Millisecond)
	return tx.Commit()
}

func main() {
	var connections atomic.Int64
	mysql.RegisterDialContext("tcp", func(ctx context.Context, address string) (net.Conn, error) {
		connections.Add(1)
		return (&net.Dialer{}).DialContext(ctx, "tcp", address)
	})
	config := mysql.NewConfig()
	config.Net, config.Addr = "tcp", os.ExpandEnv("$DB_HOST:$DB_PORT")
	config.User, config.Passwd, config.DBName = os.Getenv("DB_USER"), os.Getenv("DB_PASSWORD"), os.Getenv("DB_NAME")
	if os.Getenv("DB_SOCKET") == "" {
		config.TLSConfig = "skip-verify"
	}
	db, err := sql.Open("mysql", config.FormatDSN())
	if err != nil {
		log.Fatal(err)
	}
	for number := 1; ; number++ {
		if _, err := os.Stat("stop"); err == nil {
			return
		}
		var refusal *mysql.MySQLError
		switch err := attempt(db, number); {
		case err == nil:
			fmt.Println("ok", connections.Load())
		case errors.As(err, &refusal):
			fmt.Println(refusal.Number, refusal.Message)
		default:
			fmt.Printf("2013 %q\n", err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}
