CREATE TABLE payments (id text PRIMARY KEY, amount int NOT NULL);
